package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;

/**
 * The rows of a large range index, cut in key order into 16 buckets of equal size, as one plain
 * bitmap each. A broad range takes the buckets that it covers 64 rows at a time, and only the rows
 * at its two ends one by one.
 *
 * @param words the bitmaps, which have equal lengths; empty if the index has no buckets
 */
record RowBuckets(Longs words) {
  static final RowBuckets NONE = new RowBuckets(Longs.of(new long[0], 0));

  private static final int BUCKETS = 16;

  /** Any range of a smaller index is collected within 50 microseconds. */
  private static final int MIN_PAIRS = 1 << 15;

  /** Keeps the bitmaps below a third of the size of the pairs. */
  private static final int MAX_ROWS_PER_PAIR = 2;

  /** Writes one section for these rows in key order, unless they are too few. */
  static void write(Ints rows, IndexFileSectionWriter out) {
    int last = 0;
    for (int at = 0; at < rows.size(); at++) {
      last = Math.max(last, rows.get(at));
    }
    if (rows.size() < MIN_PAIRS || last / MAX_ROWS_PER_PAIR > rows.size()) {
      return;
    }
    var bitmap = out.scratch((last / Long.SIZE + 1L) * Long.BYTES);
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      bitmap.fill((byte) 0);
      for (int at = start(bucket, rows); at < start(bucket + 1, rows); at++) {
        int row = rows.get(at);
        long word = bitmap.getAtIndex(LONG, row / Long.SIZE);
        bitmap.setAtIndex(LONG, row / Long.SIZE, word | 1L << row);
      }
      out.putBytes(bitmap);
    }
    out.endSection();
  }

  private static int start(int bucket, Ints rows) {
    return (int) ((long) bucket * rows.size() / BUCKETS);
  }

  /**
   * Adds the rows at the indexes {@code [from, to)} of the column that the buckets were cut from.
   */
  void addTo(RowSet set, Ints rows, int from, int to) {
    int length = words.size() / BUCKETS;
    int next = from;
    for (int bucket = 0; length > 0 && bucket < BUCKETS; bucket++) {
      if (start(bucket, rows) >= from && start(bucket + 1, rows) <= to) {
        set.add(rows, next, start(bucket, rows));
        set.addWords(words, bucket * length, length);
        next = start(bucket + 1, rows);
      }
    }
    set.add(rows, next, to);
  }

  /** Returns the work of adding this many consecutive pairs, in rows that are added one by one. */
  long cost(Ints rows, long pairs) {
    return words.size() == 0 ? pairs : Math.min(pairs, 2L * rows.size() / BUCKETS);
  }

  void validate(int bound) {
    require(
        words.size() % BUCKETS == 0 && words.size() / BUCKETS <= Math.ceilDiv(bound, Long.SIZE),
        "the buckets of a range index are invalid");
  }
}
