package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.PointId;

/** Receives the row assignments and deletions of a segment's point ids, in order. */
@FunctionalInterface
public interface PointIdMappingListener {
  /** The sentinel for a row whose version was not flushed before Qdrant crashed. */
  long NO_VERSION = -1;

  /** The row that stands for a deletion. It has no effect if the point has a higher version. */
  int DELETED = -1;

  /** Reports a point's new row. {@code version} is the WAL index of its last change. */
  void linked(PointId id, int row, long version);

  default void deleted(PointId id, long version) {
    linked(id, DELETED, version);
  }
}
