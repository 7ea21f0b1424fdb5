package io.sampo.storage.vector;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * One named dense vector of a segment: consecutive rows in one file, with zeros for points that
 * lack the vector. One writer thread, any number of readers.
 *
 * @param rowsPerChunk rows per memory mapping; a row never spans two
 */
public record DenseVectors(
    int dimension, DenseVectorEncoding encoding, int rowsPerChunk, AppendFile file) {

  /** Creates or opens a file whose mappings have as many rows as fit in {@code chunkBytes}. */
  public static DenseVectors of(
      AppendFile.Opener files,
      String name,
      int dimension,
      DenseVectorEncoding encoding,
      long chunkBytes) {
    long strideBytes = encoding.bytes(dimension);
    int rows = Math.clamp(chunkBytes / strideBytes, 1, 1 << 20);
    return new DenseVectors(dimension, encoding, rows, files.open(name, rows * strideBytes));
  }

  public long strideBytes() {
    return encoding.bytes(dimension);
  }

  /**
   * Returns the CPU cost of scoring one vector, as the byte size of an equally costly float32
   * vector.
   */
  public long scoringCostBytes() {
    return encoding.scoringCostBytes(dimension);
  }

  /** Returns the memory mapping that holds {@code row}. */
  public MemorySegment chunkOf(int row) {
    return file.chunk(row / rowsPerChunk);
  }

  /** Returns the row's offset within {@link #chunkOf}. */
  public long offsetInChunk(int row) {
    return row % rowsPerChunk * strideBytes();
  }

  /** Returns all rows as one mapping. The file must be sealed. */
  public VectorRows sealed(Distance distance) {
    return new VectorRows(file.whole(), dimension, distance, encoding);
  }

  public float[] get(int row) {
    var values = new float[dimension];
    encoding.decode(chunkOf(row), offsetInChunk(row), values);
    return values;
  }

  /** Returns a copy of one vector, normalized if scoring with this metric requires it. */
  public float[] get(int row, Distance distance) {
    var values = new float[dimension];
    encoding.decode(distance, chunkOf(row), offsetInChunk(row), values);
    return values;
  }
}
