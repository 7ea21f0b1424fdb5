package io.sampo.cluster.node;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lists this peer's replicas of the collections that have {@code sampo_expiry}. It reads the
 * catalog only after a change, and never the shards of other collections. Thread-safe.
 */
final class ExpiringReplicas {
  private final Catalog catalog;
  private final PeerId self;
  private long index = -1;
  private List<ReplicaId> replicas = List.of();

  ExpiringReplicas(Catalog catalog, PeerId self) {
    this.catalog = catalog;
    this.self = self;
  }

  synchronized List<ReplicaId> list() {
    var state = catalog.state();
    if (state.index() != index) {
      index = state.index();
      replicas =
          state.collections().values().stream()
              .filter(entry -> entry.config().settings().expiry().isPresent())
              .flatMap(this::localReplicas)
              .toList();
    }
    return replicas;
  }

  private Stream<ReplicaId> localReplicas(CollectionEntry entry) {
    return entry.shardIds().stream()
        .filter(shard -> entry.stateAt(self, shard).isPresent())
        .map(entry::replica);
  }
}
