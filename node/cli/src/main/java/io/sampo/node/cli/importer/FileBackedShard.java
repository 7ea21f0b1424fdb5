package io.sampo.node.cli.importer;

import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The points of a shard in a snapshot or storage folder. Thread-safe. */
interface FileBackedShard {
  /**
   * Returns up to {@code limit} point ids in ascending order, starting at {@code first}
   * (inclusive).
   */
  List<PointId> ids(@Nullable PointId first, int limit) throws BadSnapshotException;

  /**
   * Passes the points with the given ids to the visitor, skipping ids that do not exist. Stops when
   * the visitor returns false.
   */
  void read(NavigableSet<PointId> ids, Predicate<Point> visitor) throws BadSnapshotException;
}
