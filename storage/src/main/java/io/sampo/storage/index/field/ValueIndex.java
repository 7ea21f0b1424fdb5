package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The type-specific part of a payload index, which maps values to rows. Guarded by its owner. */
sealed interface ValueIndex permits TermIndex, NumberIndex, GeoIndex, TextIndex {

  /** Indexes one value of a row. Returns false if the value has another type and is skipped. */
  boolean add(int row, byte[] bytes, int at);

  /** Signals that all values of the row have been added. */
  void endRow(int row);

  /**
   * Returns a new bitmap of exactly the rows below the bound that satisfy the condition's first
   * clause (normally its only one), or {@code null} if this index cannot evaluate it. Does not
   * handle emptiness checks.
   */
  @Nullable RoaringBitmap rows(Condition.Field condition, int bound);

  /** Returns the rows that have an indexed value. Do not modify the bitmap. */
  RoaringBitmap indexed();

  /**
   * Reports the number of rows for each value.
   *
   * @param elements the element numbering of a nested index, otherwise {@code null}
   * @param among the rows to count, or {@code null} for all
   * @return false if this index does not support facets
   */
  default boolean count(
      @Nullable NestedElements elements,
      @Nullable RoaringBitmap among,
      ObjLongConsumer<FacetValue> counts) {
    return false;
  }

  void write(DataOutput out) throws IOException;
}
