package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;

/**
 * Takes the local replicas of earlier shard incarnations out of service. It acts before a catalog
 * becomes visible, so a peer that reports a catalog index never offers data that it has outdated.
 */
public final class IncarnationFence {
  private IncarnationFence() {}

  public static void start(Catalog catalog, ReplicaRegistry replicas, PeerId self) {
    catalog.guardCollections(
        state -> {
          var minimums = new HashMap<ReplicaId, Long>();
          for (var entry : state.collections().values()) {
            entry
                .epochs()
                .forEach(
                    (shard, epochs) -> {
                      if (epochs.minIncarnation(self) > 0) {
                        minimums.put(
                            entry.replica(new ShardId(shard)), epochs.minIncarnation(self));
                      }
                    });
          }
          replicas.requireIncarnations(minimums);
        });
  }
}
