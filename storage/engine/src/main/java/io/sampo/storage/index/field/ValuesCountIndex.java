package io.sampo.storage.index.field;

import io.sampo.storage.index.column.IndexFileSectionReader;
import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.payload.NumberRange;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * Indexes rows by number of values, for {@code values_count}: null is 0, an array is its length,
 * and anything else is 1. A path with {@code []} yields several counts per row.
 *
 * @param several the rows with two or more values, keyed by the count
 */
record ValuesCountIndex(RowBitmap none, RowBitmap one, SortedKeyToRowIndex several) {
  static ValuesCountIndex open(IndexFileSectionReader in) {
    return new ValuesCountIndex(
        RowBitmap.open(in), RowBitmap.open(in), SortedKeyToRowIndex.open(in));
  }

  static void write(List<Part<ValuesCountIndex>> parts, IndexFileSectionWriter out) {
    RowBitmap.write(Part.map(parts, ValuesCountIndex::none), out);
    RowBitmap.write(Part.map(parts, ValuesCountIndex::one), out);
    SortedKeyToRowIndex.write(Part.map(parts, ValuesCountIndex::several), out);
  }

  /** Returns the rows before {@code bound} whose number of values is in the given range. */
  RoaringBitmap rows(NumberRange asked, int bound) {
    return rows(asked.lowestInteger(), asked.highestInteger(), bound);
  }

  /** Estimates the number of rows that a lookup of this range visits. */
  long cost(NumberRange asked, int bound) {
    long low = asked.lowestInteger();
    long high = asked.highestInteger();
    return low < 2 || high < low ? bound : several.cost(low, high);
  }

  /** Returns the rows before {@code bound} that have any value, including null. */
  RoaringBitmap all(int bound) {
    return rows(0, Long.MAX_VALUE, bound);
  }

  private RoaringBitmap rows(long low, long high, int bound) {
    var set = new RowSet(bound);
    several.addTo(set, Math.max(2, low), high);
    var rows = set.toBitmap();
    if (low <= 0 && high >= 0) {
      rows.or(none.copy());
    }
    if (low <= 1 && high >= 1) {
      rows.or(one.copy());
    }
    rows.remove(bound, 1L << 32);
    return rows;
  }

  void validate(int bound) {
    none.validate(bound);
    one.validate(bound);
    several.validate(bound);
  }

  /** Collects each row's number of values on the heap, for a growing index. */
  static final class Builder {
    private final RoaringBitmap none = new RoaringBitmap();
    private final RoaringBitmap one = new RoaringBitmap();
    private final AppendableKeyToRowIndex several;
    private final long[] number = new long[1];

    Builder(IndexHeapAccounting memory) {
      several = new AppendableKeyToRowIndex(memory);
    }

    /** Records a value count for a row. Rows must ascend. */
    void add(int row, int count) {
      switch (count) {
        case 0 -> none.add(row);
        case 1 -> one.add(row);
        default -> {
          number[0] = count;
          several.add(number, 1, row);
        }
      }
    }

    ValuesCountIndex view() {
      return new ValuesCountIndex(RowBitmap.of(none), RowBitmap.of(one), several.snapshot());
    }
  }
}
