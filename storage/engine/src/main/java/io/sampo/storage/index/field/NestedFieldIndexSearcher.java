package io.sampo.storage.index.field;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.JsonPath;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Queries the payload indexes on one array's elements, as of a point in time. Thread-safe. */
public record NestedFieldIndexSearcher(
    SegmentPayloadIndexes indexes, JsonPath array, NestedElementRowMap numbering, int bound) {

  /** Returns the number of array elements across all rows in this view. */
  public int count() {
    return numbering.below(bound);
  }

  /**
   * Returns a new bitmap of exactly the elements that satisfy a condition.
   *
   * @param condition a field condition whose path starts at the payload root
   * @return {@code null} if no index can evaluate the condition
   */
  public @Nullable RoaringBitmap matching(Condition.Field condition) {
    return indexes.elements(array, condition, bound);
  }

  /** Returns the rows that contain any of these elements. */
  public RoaringBitmap rowsOf(RoaringBitmap elements) {
    return numbering.rowsOf(elements);
  }
}
