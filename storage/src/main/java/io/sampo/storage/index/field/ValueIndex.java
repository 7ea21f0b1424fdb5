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

  /** Indexes the CBOR value at offset {@code at}. Returns false if it has the wrong type. */
  boolean add(int row, byte[] bytes, int at);

  /** Signals that all values of the row have been added. */
  void endRow(int row);

  /**
   * Returns a new bitmap of the rows below {@code bound} that satisfy the condition's match, range
   * or geo clause, or {@code null} if this index does not support that clause.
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
      @Nullable NestedElementRowMap elements,
      @Nullable RoaringBitmap among,
      ObjLongConsumer<FacetValue> counts) {
    return false;
  }

  void write(DataOutput out) throws IOException;
}
