package io.sampo.storage.quantization;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * Rows in a few bits a dimension, each to be compared by itself: what a search reads where the
 * vectors are too large for the memory, or too far away.
 *
 * @param first where the first one begins
 * @param strideBytes from one to the next
 * @param bits of a dimension: 1, 2, 4 or 8
 */
public record CompactRows(
    MemorySegment memory, long first, long strideBytes, CodeSpace space, int bits) {

  /** Of rows with nothing between them. */
  public CompactRows(MemorySegment memory, CodeSpace space, int bits) {
    this(memory, 0, strideBytes(space.size(), bits), space, bits);
  }

  /** Whether vectors compared like this can be rotated. */
  public static boolean supports(Distance distance) {
    return distance != Distance.MANHATTAN;
  }

  /** What a row takes. */
  public static long strideBytes(int size, int bits) {
    return CompactCodes.bytes(size, bits);
  }

  /** What one takes, without what lies between two. */
  public long rowBytes() {
    return strideBytes(space.size(), bits);
  }

  /** Of rows that have behind them what limits the errors of their estimates. */
  public static CompactRows limited(MemorySegment memory, CodeSpace space, int bits) {
    return new CompactRows(memory, 0, limitedBytes(space.size(), bits), space, bits);
  }

  /** What one of these takes. */
  public static long limitedBytes(int size, int bits) {
    return strideBytes(size, bits) + CompactCodes.GAPS;
  }

  boolean areLimited() {
    return strideBytes == limitedBytes(space.size(), bits);
  }

  /** Where what limits the errors of a row begins. */
  long gaps(int row) {
    return offset(row) + rowBytes();
  }

  public long offset(int row) {
    return first + row * strideBytes;
  }

  /**
   * Reads a row of 8 bits a dimension into {@code rotated}: the vector but for a hundredth of what
   * it differs by from the middle.
   */
  public void read(int row, float[] rotated) {
    if (bits != Byte.SIZE) {
      throw new IllegalStateException("with fewer bits there is too little left of a vector");
    }
    long at = offset(row);
    float times = memory.get(CompactCodes.FLOAT, at + CompactCodes.TIMES);
    CompactKernels.best()
        .decode(
            space.encodedMiddle(),
            space.isEuclid() ? times / 2 : times,
            memory,
            at + CompactCodes.LEVELS,
            rotated);
  }

  /**
   * What centring has taken from a row's dot products. The similarity of two rows is that of what
   * {@link #read} returns, plus this value of each.
   */
  public float centringTerm(int row) {
    return space.isCentred() && !space.isEuclid()
        ? (float)
            (memory.get(CompactCodes.FLOAT, offset(row) + CompactCodes.ADD)
                + space.middleSquared() / 2)
        : 0;
  }

  /** Writes rows, for one thread. */
  public static final class Writer {
    private final CompactRows rows;
    private final CompactCodes codes;
    private final float[] rotated;
    private final float[] spare;

    public Writer(CompactRows rows) {
      this.rows = rows;
      codes = new CompactCodes(rows.bits, rows.space);
      rotated = new float[rows.space.size()];
      spare = new float[rows.space.size()];
    }

    public void put(int row, float[] vector) {
      rows.space.apply(vector, rotated, spare);
      float times = codes.put(rows.memory, rows.offset(row), rotated);
      if (rows.areLimited()) {
        codes.putGaps(rows.memory, rows.gaps(row), rotated, times);
      }
    }
  }
}
