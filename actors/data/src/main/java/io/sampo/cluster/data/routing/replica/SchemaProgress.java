package io.sampo.cluster.data.routing.replica;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.storage.model.PeerId;
import java.util.UUID;

/** Tells whether a peer's replicas of a collection have caught up with its catalog. */
public final class SchemaProgress {
  /** The result while a replica is outdated. */
  public static final long OUTDATED = -1;

  private SchemaProgress() {}

  /**
   * Returns {@link #OUTDATED}, or the highest operation number of the replicas. One that has not
   * started yet does not count, since it catches up before it serves.
   */
  public static long of(
      CatalogState state, UUID collection, PeerId self, ReplicaRegistry replicas) {
    long last = 0;
    var entry = state.collection(collection).orElse(null);
    if (entry == null) {
      return last;
    }
    for (var shard : entry.shardIds()) {
      var replica =
          entry.stateAt(self, shard).flatMap(_ -> replicas.find(entry.replica(shard))).orElse(null);
      if (replica != null) {
        if (replica.stats().isOutdated()) {
          return OUTDATED;
        }
        last = Math.max(last, replica.log().lastOperation());
      }
    }
    return last;
  }
}
