package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The type-specific part of a payload index, which maps values to rows. */
sealed interface ValueToRowsIndex permits TermIndex, NumberIndex, GeoIndex, TextIndex {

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
   */
  @Nullable RoaringBitmap rows(Condition.Field condition, int bound);

  /** Returns the rows that have an indexed value. */
  RowBitmap indexed();

  /**
   * Reports the number of rows for each value.
   *
   * @param elements the element numbering of a nested index, otherwise {@code null}
   * @param among the rows to count, or {@code null} for all
   * @return false if this index does not support facets
   */
  default boolean count(
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      ObjLongConsumer<FacetValue> counts) {
    return false;
  }

  /**
   * Reads the whole index, and checks that it is well-formed and its row numbers are below {@code
   * bound}.
   */
  void validate(int bound);
}
