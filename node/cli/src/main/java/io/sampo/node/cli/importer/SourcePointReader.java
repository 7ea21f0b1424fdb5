package io.sampo.node.cli.importer;

import io.sampo.storage.model.PointId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the points of a collection, or of one of its shard keys, for an import. Thread-safe. */
interface SourcePointReader {
  /** Ids in ascending order, and the first id of the next page if there is one. */
  record IdPage(List<PointId> ids, @Nullable PointId next) {}

  /**
   * Returns one page of point ids, starting at {@code first} (inclusive), or at the lowest id if
   * {@code first} is null.
   */
  IdPage ids(@Nullable PointId first);

  /**
   * Returns the points with the given ids, skipping ids that do not exist.
   *
   * @param ids in ascending order
   * @throws ImportException of kind {@code TOO_LARGE} if their JSON exceeds {@code maxBytes}
   */
  List<RawJsonPoint> fetch(List<PointId> ids, int maxBytes);
}
