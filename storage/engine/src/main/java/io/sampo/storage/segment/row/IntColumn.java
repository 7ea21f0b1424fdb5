package io.sampo.storage.segment.row;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/**
 * An off-heap array with one int per row, initially zero. One thread writes. A reader sees at least
 * the values that were set before its point-in-time view of the segment was published.
 */
public final class IntColumn {
  private static final int SHIFT = 12;
  private static final int CHUNK = 1 << SHIFT;
  private static final int MASK = CHUNK - 1;

  private volatile MemorySegment[] chunks = {};
  private int chunkCount;

  public int get(int row) {
    return chunks[row >>> SHIFT].getAtIndex(ValueLayout.JAVA_INT, row & MASK);
  }

  public void set(int row, int value) {
    grow(row + 1);
    chunks[row >>> SHIFT].setAtIndex(ValueLayout.JAVA_INT, row & MASK, value);
  }

  /** Grows the column to hold at least {@code rows} values. */
  public void grow(int rows) {
    var needed = (rows + CHUNK - 1) >>> SHIFT;
    if (needed <= chunkCount) {
      return;
    }
    var all = chunks;
    if (needed > all.length) {
      all = Arrays.copyOf(all, Math.max(needed, all.length * 2));
    }
    while (chunkCount < needed) {
      all[chunkCount++] = Arena.ofAuto().allocate((long) CHUNK * Integer.BYTES, Integer.BYTES);
    }
    chunks = all;
  }
}
