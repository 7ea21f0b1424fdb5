package io.sampo.storage.vector;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/**
 * One named dense vector of a segment: consecutive rows in one file, with zeros for points that
 * lack the vector. One writer thread, any number of readers.
 *
 * @param rowsPerChunk rows per memory mapping; a row never spans two
 */
public record DenseVectors(
    int dimension, DenseVectorEncoding encoding, int rowsPerChunk, AppendFile file) {

  public static DenseVectors create(
      Disk disk, Path path, int dimension, DenseVectorEncoding encoding, long chunkBytes) {
    var rows = rowsPerChunk(encoding.bytes(dimension), chunkBytes);
    return new DenseVectors(
        dimension, encoding, rows, AppendFile.create(disk, path, rows * encoding.bytes(dimension)));
  }

  /** Opens a file made by {@link #create}, for appending if {@code growing}. */
  public static DenseVectors open(
      Disk disk,
      Path path,
      int dimension,
      DenseVectorEncoding encoding,
      long chunkBytes,
      FileLengthAndChecksums extent,
      boolean growing) {
    var rows = rowsPerChunk(encoding.bytes(dimension), chunkBytes);
    var chunk = rows * encoding.bytes(dimension);
    return new DenseVectors(
        dimension,
        encoding,
        rows,
        growing
            ? AppendFile.open(disk, path, chunk, extent)
            : AppendFile.openSealed(disk, path, chunk, extent));
  }

  private static int rowsPerChunk(long strideBytes, long chunkBytes) {
    return (int) Math.max(1, Math.min(chunkBytes / strideBytes, 1 << 20));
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
