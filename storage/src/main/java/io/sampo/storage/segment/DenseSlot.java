package io.sampo.storage.segment;

import io.sampo.storage.index.graph.Inheritance;
import io.sampo.storage.index.graph.Workers;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.SegmentFiles.Place;
import io.sampo.storage.vector.DenseVectors;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;

/** Stores one named dense vector of a segment contiguously, with its graph or quantized codes. */
final class DenseSlot extends GraphSlot {
  private final DenseVectors rows;
  private final RowCodes codes;

  private DenseSlot(VectorField field, DenseVectors rows) {
    super(field);
    this.rows = rows;
    codes = new RowCodes(field.size(), field.distance(), row -> rows.get(row, field.distance()));
  }

  static DenseSlot create(Place place, VectorField field) {
    return new DenseSlot(
        field,
        DenseVectors.create(
            place.disk(),
            place.file(SegmentFiles.vectors(field)),
            field.size(),
            field.encoding(),
            place.vectorChunkBytes()));
  }

  static DenseSlot open(Place place, VectorField field, SegmentFiles files, boolean growing) {
    var name = SegmentFiles.vectors(field);
    return new DenseSlot(
        field,
        DenseVectors.open(
            place.disk(),
            place.file(name),
            field.size(),
            field.encoding(),
            place.vectorChunkBytes(),
            files.extent(name),
            growing));
  }

  DenseVectors rows() {
    return rows;
  }

  /** Returns the 1-bit codes that speed up scans while the segment has no graph. */
  RowCodes codes() {
    return codes;
  }

  private VectorRows sealed() {
    return rows.sealed(field().distance());
  }

  @Override
  VectorValue get(int row) {
    return new VectorValue.Dense(rows.get(row));
  }

  @Override
  MemorySegment memory(int row) {
    return rows.chunkOf(row).asSlice(rows.offsetInChunk(row), rows.strideBytes());
  }

  @Override
  void encode(VectorValue kept, WriteBuffer out) {
    rows.encoding().encode(VectorField.dense(kept), out.reserve(rows.strideBytes()));
  }

  @Override
  VectorBatch newBatch() {
    return new FixedBatch(this, rows.file(), rows.strideBytes());
  }

  @Override
  long bytes() {
    return count() * rows.strideBytes();
  }

  @Override
  RowScorer scorer(VectorValue query) {
    var values = VectorField.dense(query);
    var distance = field().distance();
    var kernels = rows.encoding().kernels();
    return row -> kernels.score(distance, values, rows.chunkOf(row), rows.offsetInChunk(row));
  }

  /** Returns a scorer that scores several rows at a time. The segment must be sealed. */
  BlockScorer blockScorer(float[] query) {
    var vectors = sealed();
    return (chosen, count, scores) -> vectors.scores(query, chosen, count, scores);
  }

  @Override
  Map<String, AppendFile> rowFiles() {
    return Map.of(SegmentFiles.vectors(field()), rows.file());
  }

  @Override
  Map<String, AppendFile> indexFiles() {
    return graphs.files();
  }

  @Override
  void openIndex(Place place, SegmentFiles files) {
    graphs.open(place, files, sealed());
  }

  @Override
  void buildIndex(
      Place place,
      VectorIndexing indexing,
      int[] rowsWithVector,
      List<Inheritance> known,
      Workers workers) {
    graphs.build(place, indexing, sealed(), bytes(), rowsWithVector, known, workers);
  }
}
