package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.payload.CborPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The type-specific part of a payload index, which maps values to rows. */
sealed interface ValueToRowsIndex permits TermIndex, NumberIndex, GeoIndex, TextIndex {

  /** Time to add one row to a bitmap. */
  long ROW_NANOS = 2;

  /** Time to examine one entry of an index in a scan. */
  long ENTRY_NANOS = 15;

  /** Time to find one value in an index. */
  long SEEK_NANOS = 100;

  /** Rows of a stored bitmap that are copied per nanosecond. */
  long COPIED_ROWS_PER_NANO = 16;

  /** Values of a list whose rows are counted to estimate those of the whole list. */
  int SAMPLED_VALUES = 16;

  /** Collects the values of a growing index. Rows must be added in ascending order. */
  interface Builder {
    /** Indexes the CBOR value at offset {@code at}, unless it has the wrong type. */
    void add(int row, byte[] bytes, int at);

    /** Signals that all values of the row have been added. */
    default void endRow(int row) {}

    /**
     * Returns a queryable view of the values indexed so far. It is valid until the next one is
     * added.
     */
    ValueToRowsIndex view();
  }

  /**
   * Returns a new bitmap of the rows below {@code bound} that satisfy the condition's match, range
   * or geo clause, or {@code null} if this index does not support that clause.
   *
   * @param scope if not {@code null}, other rows may be omitted
   */
  @Nullable RoaringBitmap rows(Condition.Field condition, int bound, @Nullable RoaringBitmap scope);

  /** Estimates the time that {@link #rows} takes without a scope. */
  long lookupNanos(Condition.Field condition, int bound);

  /**
   * Returns a test that accepts exactly the payload values for which {@link #rows} returns a row.
   * It does not read the index. Returns {@code null} if the clause is unsupported, or if a scope
   * already makes its lookup cheap.
   */
  default @Nullable CborPredicate matcher(Condition.Field condition) {
    return null;
  }

  /** Returns the rows that have an indexed value. */
  RowBitmap indexed();

  /**
   * Reports the number of rows for each value.
   *
   * @param elements the element numbering of a nested index, otherwise {@code null}
   * @param among the rows to count, or {@code null} for all
   * @param after the value after which to start, or {@code null} for the lowest
   * @return {@code null} if this index does not support facets
   */
  default @Nullable FacetCursor facets(
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      @Nullable FacetValue after) {
    return null;
  }

  /** Returns the number of entries that {@link #facets} visits. */
  default long facetEntries() {
    return 0;
  }

  /**
   * Reads the whole index, and checks that it is well-formed and its row numbers are below {@code
   * bound}.
   */
  void validate(int bound);
}
