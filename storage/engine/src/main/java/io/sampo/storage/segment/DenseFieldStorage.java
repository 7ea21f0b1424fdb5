package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.scoring.LazyBinaryQuantizedVectors;
import io.sampo.storage.segment.scoring.VectorBatchScorer;
import io.sampo.storage.vector.DenseVectors;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.util.Map;

/** Stores one named dense vector of a segment contiguously, with its graph or quantized codes. */
public final class DenseFieldStorage extends GraphIndexedFieldStorage {
  private final DenseVectors rows;
  private final LazyBinaryQuantizedVectors codes;

  DenseFieldStorage(SegmentIo place, AppendFile.Opener files, VectorField field) {
    super(field);
    rows =
        DenseVectors.of(
            files,
            SegmentFiles.vectors(field),
            field.size(),
            field.encoding(),
            place.vectorChunkBytes());
    codes = new LazyBinaryQuantizedVectors(field.size(), field.distance(), this::verifiedVector);
  }

  private float[] verifiedVector(int row) {
    verifier().verify(row);
    return rows.get(row, field().distance());
  }

  public DenseVectors rows() {
    return rows;
  }

  /** Returns the binary-quantized vectors that speed up scans until a graph is built. */
  public LazyBinaryQuantizedVectors codes() {
    return codes;
  }

  private VectorRows sealed() {
    return rows.sealed(field().distance());
  }

  @Override
  public VectorValue get(int row) {
    return new VectorValue.Dense(rows.get(row));
  }

  @Override
  void verify(int row) {
    rows.file().verify(row * rows.strideBytes(), rows.strideBytes());
  }

  @Override
  public MemorySegment memory(int row) {
    return rows.chunkOf(row).asSlice(rows.offsetInChunk(row), rows.strideBytes());
  }

  @Override
  public void encode(VectorValue kept, WriteBuffer out) {
    rows.encoding().encode(VectorField.dense(kept), out.reserve(rows.strideBytes()));
  }

  @Override
  VectorWriteBuffer newBatch() {
    return new FixedSizeVectorBuffer(this, rows.file(), rows.strideBytes());
  }

  @Override
  public long bytes() {
    return count() * rows.strideBytes();
  }

  @Override
  public RowScorer unverifiedScorer(VectorValue query) {
    var values = VectorField.dense(query);
    var distance = field().distance();
    var kernels = rows.encoding().kernels();
    return row -> kernels.score(distance, values, rows.chunkOf(row), rows.offsetInChunk(row));
  }

  /** Returns a scorer that scores several rows at a time. The segment must be sealed. */
  public VectorBatchScorer blockScorer(float[] query) {
    var vectors = sealed();
    return (chosen, count, scores) -> {
      for (int i = 0; i < count; i++) {
        verifier().verify(chosen[i]);
      }
      vectors.scores(query, chosen, count, scores);
    };
  }

  @Override
  public Map<String, AppendFile> rowFiles() {
    return Map.of(SegmentFiles.vectors(field()), rows.file());
  }

  @Override
  void openIndex(SegmentIo place, SegmentFiles files) {
    openGraphs(place, files, sealed());
  }

  @Override
  IndexCheck buildIndex(IndexBuild build) {
    return buildGraphs(build, sealed());
  }
}
