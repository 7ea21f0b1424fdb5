package io.sampo.cluster.data.routing.read;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.shard.ShardReadRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides what one read returns for a point with <em>concurrent versions</em>, each of which has a
 * write that the other lacks. A filter, score or order has seen only one of them, so all steps of a
 * read that has any return that same one. Other reads return the merged point. Thread-safe.
 */
final class VersionChoice {
  private final Map<PointId, PointWriteTimestamps> chosen = new ConcurrentHashMap<>();
  private volatile boolean mayMerge = true;

  /** Notes a step of the read, before its replicas are compared. */
  void begin(ShardReadRequest<?> request) {
    boolean usesIdsOnly =
        request instanceof ShardReadRequest.Retrieve
            || request instanceof ShardReadRequest.LoadContent
            || (request instanceof ShardReadRequest.Scroll scroll
                && scroll.filter().equals(Filter.ALL));
    if (!usesIdsOnly) {
      mayMerge = false;
    }
  }

  boolean mayMerge() {
    return mayMerge;
  }

  /** Returns the version that an earlier step chose for the point, or else chooses this one. */
  PointWriteTimestamps choose(PointId id, PointWriteTimestamps version) {
    return chosen.computeIfAbsent(id, _ -> version);
  }
}
