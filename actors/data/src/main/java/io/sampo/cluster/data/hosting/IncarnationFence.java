package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Takes the local replicas of earlier shard incarnations out of service. It acts before a catalog
 * becomes visible, so a peer that reports a catalog index never offers data that it has outdated.
 */
public final class IncarnationFence {
  private final ReplicaRegistry replicas;
  private final PeerId self;
  private final Map<ReplicaId, Long> minimums = new HashMap<>();
  private CatalogState fenced = CatalogState.EMPTY;

  private IncarnationFence(ReplicaRegistry replicas, PeerId self) {
    this.replicas = replicas;
    this.self = self;
  }

  public static void start(Catalog catalog, ReplicaRegistry replicas, PeerId self) {
    catalog.guardCollections(new IncarnationFence(replicas, self)::follow);
  }

  /** Runs under the catalog's lock. */
  private void follow(CatalogState state) {
    boolean changed = false;
    for (var change : state.changesSince(fenced)) {
      var entry = change.entry();
      for (var shard : change.shards()) {
        var id = entry.replica(shard);
        long minimum = change.after() == null ? 0 : entry.epochsOf(shard).minIncarnation(self);
        changed |= minimum != minimums.getOrDefault(id, 0L);
        minimums.compute(id, (_, _) -> minimum == 0 ? null : minimum);
      }
    }
    fenced = state;
    if (changed) {
      replicas.requireIncarnations(minimums);
    }
  }
}
