package io.sampo.storage.index.field;

import static io.sampo.storage.index.column.IndexFileSectionReader.require;
import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.column.Ints;
import io.sampo.storage.index.column.Longs;
import java.util.List;
import java.util.PriorityQueue;

/** Immutable (key, row) pairs in sorted runs. A growing index has several runs, a file has one. */
record SortedKeyToRowIndex(List<Run> runs) {
  /** Pairs that are sorted by key and then by row. */
  record Run(Longs keys, Ints rows, RowBuckets buckets) {
    private static final int NEAR_PAIRS = 32;

    Run(Longs keys, Ints rows) {
      this(keys, rows, RowBuckets.NONE);
    }

    int size() {
      return keys.size();
    }

    /** Returns the index of the first pair whose key is at least {@code key}. */
    int lower(long key) {
      return keys.lowerBound(key);
    }

    /** Returns the index of the first pair whose key is greater than {@code key}. */
    int upper(long key) {
      return key == Long.MAX_VALUE ? size() : lower(key + 1);
    }

    /**
     * Does the same in less time if the result is a little beyond {@code from}, its lower bound.
     */
    int upper(long key, int from) {
      int near = (int) Math.min(size(), (long) from + NEAR_PAIRS);
      return near < size() && keys.get(near) > key
          ? keys.lowerBound(key + 1, from, near)
          : upper(key);
    }
  }

  static SortedKeyToRowIndex open(IndexFileSectionReader in) {
    return new SortedKeyToRowIndex(List.of(new Run(in.nextLongs(), in.nextInts())));
  }

  /** Returns the pairs of a file with their buckets. */
  SortedKeyToRowIndex withBuckets(RowBuckets buckets) {
    var run = runs.getFirst();
    return new SortedKeyToRowIndex(List.of(new Run(run.keys, run.rows, buckets)));
  }

  /** Merges the sorted runs of all partial indexes, writes them as one, and returns its rows. */
  static Ints write(List<Part<SortedKeyToRowIndex>> parts, IndexFileSectionWriter out) {
    var queue = new PriorityQueue<Cursor>(Cursor::compare);
    long size = 0;
    for (var part : parts) {
      for (var run : part.data().runs) {
        size += run.size();
        var cursor = new Cursor(run, part.base());
        if (cursor.advance()) {
          queue.add(cursor);
        }
      }
    }
    var rows = out.scratch(size * Integer.BYTES);
    for (long at = 0; at < size; at++) {
      var cursor = queue.remove();
      out.putLong(cursor.key);
      rows.setAtIndex(INT, at, cursor.row);
      if (cursor.advance()) {
        queue.add(cursor);
      }
    }
    out.endSection();
    out.putSection(rows);
    return Ints.of(rows);
  }

  /** Adds to {@code set} the rows with a key in {@code low..high}, both inclusive. */
  void addTo(RowSet set, long low, long high) {
    if (low > high) {
      return;
    }
    for (var run : runs) {
      int from = run.lower(low);
      run.buckets.addTo(set, run.rows, from, run.upper(high, from));
    }
  }

  /** Counts the pairs with a key in {@code low..high}, both inclusive. */
  long count(long low, long high) {
    long count = 0;
    for (var run : runs) {
      count += Math.max(0, run.upper(high) - run.lower(low));
    }
    return count;
  }

  /** Returns the work of {@link #addTo}, in rows that are added one by one. */
  long cost(long low, long high) {
    long count = count(low, high);
    return runs.isEmpty() ? 0 : runs.getFirst().buckets.cost(runs.getFirst().rows, count);
  }

  void validate(int bound) {
    for (var run : runs) {
      run.buckets.validate(bound);
      require(run.keys.isSorted(), "the keys of a range index are out of order");
      require(
          run.rows.size() == run.size() && run.rows.isWithin(0, bound),
          "the rows of a range index are invalid");
    }
  }

  /** Iterates over one sorted run during a k-way merge. */
  private static final class Cursor {
    private final Run run;
    private final int base;
    private int position;
    private long key;
    private int row;

    Cursor(Run run, int base) {
      this.run = run;
      this.base = base;
    }

    boolean advance() {
      if (position == run.size()) {
        return false;
      }
      key = run.keys.get(position);
      row = base + run.rows.get(position++);
      return true;
    }

    int compare(Cursor other) {
      return key != other.key ? Long.compare(key, other.key) : Integer.compare(row, other.row);
    }
  }
}
