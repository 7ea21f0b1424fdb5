package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import java.lang.foreign.MemorySegment;

/// The 1-bit codes of all rows, in blocks of 32, relative to the centroid. Scanning them reads
/// about 4% of the vector bytes and yields the few rows that need exact scoring. Each block's
/// {@link BinaryQuantizedBlockEncoder} are followed by 32 floats: the standard error of each
/// estimate.
///
/// @param memory a whole number of blocks
public record BinaryQuantizedVectorTable(
    MemorySegment memory, PreQuantizationVectorTransform space) {
  /**
   * Returns the byte size of one block: 32 binary-quantized vectors of {@code size} dimensions,
   * plus their standard errors.
   */
  public static long blockBytes(int size) {
    return BinaryQuantizedBlockEncoder.bytes(size)
        + (long) BinaryQuantizedBlockEncoder.BLOCK * Float.BYTES;
  }

  /** Returns the bytes of {@code rows} binary-quantized vectors of {@code size} dimensions. */
  public static long bytes(int rows, int size) {
    return (rows + BinaryQuantizedBlockEncoder.BLOCK - 1)
        / BinaryQuantizedBlockEncoder.BLOCK
        * blockBytes(size);
  }

  /** Returns the byte offset of the 32-row block that holds a row. */
  public long offset(int row) {
    return row / BinaryQuantizedBlockEncoder.BLOCK * blockBytes(space.size());
  }

  /** Returns the standard error of a row's estimate for a query at distance 1 from the centroid. */
  public float standardError(int row) {
    long errors = offset(row) + BinaryQuantizedBlockEncoder.bytes(space.size());
    return memory.get(FLOAT, errors + row % BinaryQuantizedBlockEncoder.BLOCK * 4L);
  }

  /** Encodes vectors into the table. Not thread-safe. */
  public static final class Writer {
    private final BinaryQuantizedBlockEncoder codes;
    private final BinaryQuantizedVectorTable table;
    private final float[] rotated;
    private final float[] spare;

    public Writer(BinaryQuantizedVectorTable table) {
      this.table = table;
      codes = new BinaryQuantizedBlockEncoder(table.space);
      rotated = new float[table.space.size()];
      spare = new float[table.space.size()];
    }

    /** Binary-quantizes one row. The first row of each 32-row block must be written first. */
    public void put(int row, float[] vector) {
      table.space.apply(vector, rotated, spare);
      int place = row % BinaryQuantizedBlockEncoder.BLOCK;
      codes.put(table.memory, table.offset(row), place, table.space.encodedCentroid(), rotated);
      codes.putError(
          table.memory,
          table.offset(row) + BinaryQuantizedBlockEncoder.bytes(rotated.length),
          place,
          rotated.length);
    }
  }
}
