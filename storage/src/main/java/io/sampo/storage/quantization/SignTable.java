package io.sampo.storage.quantization;

import java.lang.foreign.MemorySegment;

/// Codes of rows in their order, 32 in a block, around one middle: a scan of them reads a
/// twenty-fifth of the vectors, and tells which few rows must be compared as they are. Behind the
/// {@link SignCodes} of a block stand 32 floats, how far off the estimate of each may be.
///
/// @param memory of whole blocks
public record SignTable(MemorySegment memory, CodeSpace space) {
  /** Bytes of a block. */
  public static long blockBytes(int size) {
    return SignCodes.bytes(size) + (long) SignCodes.BLOCK * Float.BYTES;
  }

  /** Bytes for rows below {@code rows}. */
  public static long bytes(int rows, int size) {
    return (rows + SignCodes.BLOCK - 1) / SignCodes.BLOCK * blockBytes(size);
  }

  /** Where the block of a row begins. */
  public long offset(int row) {
    return row / SignCodes.BLOCK * blockBytes(space.size());
  }

  /** Writes codes, for one thread. */
  public static final class Writer {
    private final SignCodes codes;
    private final SignTable table;
    private final float[] rotated;
    private final float[] spare;

    public Writer(SignTable table) {
      this.table = table;
      codes = new SignCodes(table.space);
      rotated = new float[table.space.size()];
      spare = new float[table.space.size()];
    }

    /** Puts the code of a row; the first one of a block must be the first to be put. */
    public void put(int row, float[] vector) {
      table.space.apply(vector, rotated, spare);
      int place = row % SignCodes.BLOCK;
      codes.put(table.memory, table.offset(row), place, table.space.encodedMiddle(), rotated);
      codes.putError(
          table.memory, table.offset(row) + SignCodes.bytes(rotated.length), place, rotated.length);
    }
  }
}
