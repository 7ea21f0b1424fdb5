package io.sampo.storage.index.field;

import io.sampo.storage.index.column.Ints;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/** A fixed-size bit set for cheaply collecting row numbers in any order. */
final class RowSet {
  /** Number of values that a scan copies from a column at a time, chosen to fit in the L1 cache. */
  static final int BLOCK = 512;

  private final int bound;
  private final long[] words;

  RowSet(int bound) {
    this.bound = bound;
    words = new long[(bound + Long.SIZE - 1) / Long.SIZE];
  }

  /** Adds a row. Row numbers beyond the set's fixed size are ignored. */
  void add(int row) {
    if (row < bound) {
      words[row >> 6] |= 1L << row;
    }
  }

  void add(int[] rows, int from, int to) {
    for (int i = from; i < to; i++) {
      add(rows[i]);
    }
  }

  void add(Ints rows, int from, int to) {
    var block = new int[Math.min(BLOCK, to - from)];
    for (int at = from; at < to; at += BLOCK) {
      int count = Math.min(BLOCK, to - at);
      rows.copy(at, block, count);
      add(block, 0, count);
    }
  }

  void add(RoaringBitmap rows) {
    rows.forEach((int row) -> add(row));
  }

  /**
   * Fills the array with the lowest rows that are at least {@code from}, and returns their count.
   */
  int read(int from, int[] into) {
    int count = 0;
    long mask = -1L << from;
    for (int at = from >> 6; at < words.length && count < into.length; at++, mask = -1) {
      for (long word = words[at] & mask; word != 0 && count < into.length; word &= word - 1) {
        into[count++] = at * Long.SIZE + Long.numberOfTrailingZeros(word);
      }
    }
    return count;
  }

  RoaringBitmap toBitmap() {
    return BitSetUtil.bitmapOf(words);
  }
}
