package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.PointId;

/** Receives the row assignments and deletions of a segment's point ids, in order. */
public interface PointIdMappingListener {
  /** The sentinel for a row whose version was not flushed before Qdrant crashed. */
  long NO_VERSION = -1;

  /**
   * Reports that a point is now stored in this row. {@code version} is the WAL index of its last
   * change.
   */
  void linked(PointId id, int row, long version);

  /** Reports the deletion of a point. It has no effect if the point's row has a higher version. */
  void deleted(PointId id, long version);
}
