package io.sampo.storage.index.field;

import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import java.util.Arrays;
import java.util.Objects;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;

/**
 * Collects row numbers in any order. It lists a few rows, and changes to a bit set for many, so
 * that its cost follows the rows added.
 */
final class RowSet {
  /** Number of values that a scan copies from a column at a time, chosen to fit in the L1 cache. */
  static final int BLOCK = 512;

  /** Sorting one listed row costs as much as clearing and reading this many bits. */
  private static final int BITS_PER_LISTED_ROW = 512;

  /** The words of one container of a Roaring bitmap. */
  private static final int CONTAINER_WORDS = (1 << Character.SIZE) / Long.SIZE;

  private final int bound;

  /** Empty while the rows are listed. */
  private long[] words = {};

  private final int[] listed;
  private int count;

  RowSet(int bound) {
    this.bound = bound;
    listed = new int[bound / BITS_PER_LISTED_ROW];
  }

  /** Adds a row. Row numbers beyond the set's fixed size are ignored. */
  void add(int row) {
    if (row >= bound) {
      return;
    }
    if (count < listed.length) {
      listed[count++] = Objects.checkIndex(row, bound);
    } else {
      words()[row >> 6] |= 1L << row;
    }
  }

  /** Returns the bit set, into which it first moves the listed rows. */
  private long[] words() {
    if (words.length == 0) {
      words = new long[Math.ceilDiv(bound, Long.SIZE)];
      for (int i = 0; i < count; i++) {
        words[listed[i] >> 6] |= 1L << listed[i];
      }
      count = listed.length;
    }
    return words;
  }

  void add(int[] rows, int from, int to) {
    if (to - from <= listed.length - count) {
      for (int i = from; i < to; i++) {
        add(rows[i]);
      }
      return;
    }
    var bits = words();
    for (int i = from; i < to; i++) {
      if (rows[i] < bound) {
        bits[rows[i] >> 6] |= 1L << rows[i];
      }
    }
  }

  void add(Ints rows, int from, int to) {
    var block = new int[Math.min(BLOCK, to - from)];
    for (int at = from; at < to; at += BLOCK) {
      int size = Math.min(BLOCK, to - at);
      rows.copy(at, block, size);
      add(block, 0, size);
    }
  }

  /** Adds the rows of the plain bitmap that has {@code length} words from index {@code from}. */
  void addWords(Longs bitmaps, int from, int length) {
    var bits = words();
    int end = Math.min(length, bits.length);
    var block = new long[BLOCK];
    for (int at = 0; at < end; at += BLOCK) {
      int size = Math.min(BLOCK, end - at);
      bitmaps.copy(from + at, block, size);
      for (int i = 0; i < size; i++) {
        bits[at + i] |= block[i];
      }
    }
    clearBeyondBound();
  }

  private void clearBeyondBound() {
    if (words.length > 0) {
      words[words.length - 1] &= -1L >>> -bound;
    }
  }

  void add(RoaringBitmap rows) {
    var bits = words();
    for (var next = rows.getContainerPointer(); next.getContainer() != null; next.advance()) {
      int first = next.key() * CONTAINER_WORDS;
      if (next.isBitmapContainer()) {
        var block = new long[CONTAINER_WORDS];
        next.getContainer().copyBitmapTo(block, 0);
        for (int i = 0; i < Math.min(CONTAINER_WORDS, bits.length - first); i++) {
          bits[first + i] |= block[i];
        }
      } else {
        next.getContainer().forEach(next.key(), this::add);
      }
    }
    clearBeyondBound();
  }

  RoaringBitmap toBitmap() {
    if (words.length == 0) {
      Arrays.sort(listed, 0, count);
      var rows = new RoaringBitmap();
      rows.addN(listed, 0, count);
      return rows;
    }
    return BitSetUtil.bitmapOf(words);
  }
}
