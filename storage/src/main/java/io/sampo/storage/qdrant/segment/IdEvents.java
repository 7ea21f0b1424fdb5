package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.PointId;

/** Receives the history of a segment's point ids, in order. */
public interface IdEvents {
  /** The version of a row that a crash left half flushed. */
  long NO_VERSION = -1;

  /** The point is now in this row; {@code version} is the WAL index of its last change. */
  void linked(PointId id, int row, long version);

  /** The point is deleted, unless its row has a higher version. */
  void deleted(PointId id, long version);
}
