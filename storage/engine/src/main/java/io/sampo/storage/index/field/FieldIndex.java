package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.payload.NumberRange;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The payload index of one field: its values, and which rows have any value or a null. The same
 * queries run on a growing index on the heap and on a mapped file. A nested index stores {@link
 * NestedElementRowMap} numbers instead of rows, but still returns rows.
 *
 * @param elements the elements of the enclosing array, if the index is nested
 * @param present the rows with something other than null and {@code []} at the path
 * @param nulls the rows with a null, or an array that contains a null, at the path
 * @param counts how many values each row has
 */
record FieldIndex(
    @Nullable NestedElementRowMap elements,
    ValueToRowsIndex values,
    RowBitmap present,
    RowBitmap nulls,
    ValuesCountIndex counts) {

  /** Factor by which mapping array elements to rows slows a lookup down. */
  private static final int NESTED_COST_FACTOR = 8;

  /** Returns the matching rows below {@code bound}, or {@code null} if a scan is needed. */
  @Nullable RoaringBitmap rows(
      Condition.Field condition, int bound, @Nullable RoaringBitmap scope) {
    if (condition.valuesCount() != null) {
      return counted(NumberRange.of(condition.valuesCount()), bound);
    }
    var found = numbers(condition, numbersBelow(bound), elements == null ? scope : null);
    return found == null ? null : rowsOf(found);
  }

  private RoaringBitmap counted(NumberRange asked, int bound) {
    int numbers = numbersBelow(bound);
    var rows = rowsOf(counts.rows(asked, numbers));
    if (asked.contains(0)) { // rows without the field match too
      rows.or(complement(rowsOf(counts.all(numbers)), bound));
    }
    return rows;
  }

  /**
   * Returns the matching array elements of a nested index, or {@code null} if the index cannot
   * evaluate the condition.
   */
  @Nullable RoaringBitmap elements(Condition.Field condition, int bound) {
    return elements == null ? null : numbers(condition, elements.below(bound), null);
  }

  /** Counts the rows below {@code bound}, or their array elements if the index is nested. */
  int numbersBelow(int bound) {
    return elements == null ? bound : elements.below(bound);
  }

  private RoaringBitmap rowsOf(RoaringBitmap numbers) {
    return elements == null ? numbers : elements.rowsOf(numbers);
  }

  private @Nullable RoaringBitmap numbers(
      Condition.Field condition, int bound, @Nullable RoaringBitmap scope) {
    boolean onValues =
        condition.match() != null
            || condition.range() != null
            || condition.datetimeRange() != null
            || condition.geoRadius() != null
            || condition.geoBoundingBox() != null
            || condition.geoPolygon() != null;
    if (onValues) {
      var rows = values.rows(condition, bound, scope);
      return rows == null ? null : cut(rows, bound);
    }
    if (condition.isEmpty() != null) {
      return condition.isEmpty() ? complement(present.copy(), bound) : cut(present.copy(), bound);
    }
    if (condition.isNull() != null) {
      return condition.isNull() ? cut(nulls.copy(), bound) : complement(nulls.copy(), bound);
    }
    return null;
  }

  RoaringBitmap empties(int bound) {
    return rowsOf(complement(present.copy(), numbersBelow(bound)));
  }

  RoaringBitmap nulls(int bound) {
    return rowsOf(cut(nulls.copy(), numbersBelow(bound)));
  }

  /** Returns the rows that have a value of the index's type. */
  RoaringBitmap indexed() {
    return rowsOf(values.indexed().copy());
  }

  /** Counts those of the {@link #indexed} rows that are below the bound. */
  long countIndexed(int bound) {
    return elements == null ? values.indexed().count(bound) : indexed().rangeCardinality(0, bound);
  }

  @Nullable TermPostings ranked(String text) {
    return values instanceof TextIndex texts ? texts.ranked(text, elements) : null;
  }

  @Nullable RangeIndexCursor ordered(
      OrderBy.Direction direction, @Nullable OrderValue from, int bound) {
    return values instanceof NumberIndex numbers
        ? numbers.ordered(direction == OrderBy.Direction.ASC, from, bound, elements)
        : null;
  }

  long lookupNanos(Condition.Field condition, int bound) {
    int numbers = numbersBelow(bound);
    var count = condition.valuesCount();
    long nanos =
        count == null
            ? values.lookupNanos(condition, numbers)
            : counts.cost(NumberRange.of(count), numbers) * ValueToRowsIndex.ROW_NANOS;
    return elements == null ? nanos : NESTED_COST_FACTOR * nanos;
  }

  private static RoaringBitmap complement(RoaringBitmap rows, int bound) {
    return RoaringBitmap.flip(cut(rows, bound), 0L, bound);
  }

  private static RoaringBitmap cut(RoaringBitmap rows, int bound) {
    if (!rows.isEmpty() && Integer.compareUnsigned(rows.last(), bound) >= 0) {
      rows.remove(bound, 1L << 32);
    }
    return rows;
  }

  /** Reads the whole index and checks that it is well-formed for a segment of this many rows. */
  void validate(int rows) {
    if (elements != null) {
      elements.validate(rows);
    }
    int bound = numbersBelow(rows);
    values.validate(bound);
    present.validate(bound);
    nulls.validate(bound);
    counts.validate(bound);
  }
}
