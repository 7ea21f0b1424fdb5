package io.sampo.storage.filter;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.PointId;
import io.sampo.storage.shard.Deadline;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** A segment as filters see it: rows 0..{@link #rows()}, including deleted ones. Thread-safe. */
public interface FilterableSegment {
  /** Returns the number of rows in this view of the segment, including deleted ones. */
  int rows();

  PointId id(int row);

  /** Returns true if the row has the named vector; false for unknown names. */
  boolean hasVector(int row, String name);

  /** Returns the payload indexes, which cover at least the rows below {@link #rows()}. */
  SegmentPayloadIndexes indexes();

  /**
   * Returns a new bitmap of these points' rows, possibly without deleted ones. Returns {@code null}
   * if lookup is unsupported, and the caller then tests every row's id.
   */
  default @Nullable RoaringBitmap rowsOf(Set<PointId> ids) {
    return null;
  }

  /** Returns a read-only bitmap of the rows in these hash ring ranges, or null if unknown. */
  default @Nullable RoaringBitmap rowsIn(Condition.HashIn ranges) {
    return null;
  }

  /**
   * Corrects the result of a payload index lookup for later payload updates. Each updated row is
   * added or removed, depending on whether its current payload matches the condition.
   */
  default RoaringBitmap withUpdates(Condition condition, RoaringBitmap indexed, Deadline deadline) {
    return indexed;
  }
}
