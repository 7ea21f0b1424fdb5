package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.CollectionParams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Finds the shards that need more replicas than they have, as after their cluster has grown. It
 * visits only those that have changed. Not thread-safe.
 */
final class ReplicaShortage {
  private static final int MAX_RAISED_PER_ROUND = 64;

  /** The shards that need more replicas, with the number that they have. */
  private final Map<ReplicaId, Long> lacking = new HashMap<>();

  /** The collections whose default factor is still that of a single peer. */
  private final Set<UUID> single = new HashSet<>();

  private CatalogState seen = CatalogState.EMPTY;

  /** Returns how many replicas the balancer gives a shard in every mode. */
  static int floor(
      CatalogState catalog, BalancerState balancer, CollectionEntry entry, ShardId shard) {
    return balancer.dropped().contains(entry.replica(shard))
            || RestoreRules.unfinished(entry).isPresent()
        ? 0
        : ShardKeyPlacement.minReplicas(catalog, entry, shard);
  }

  void follow(CatalogState catalog, BalancerState balancer) {
    var changes = catalog.changesSince(seen);
    seen = catalog;
    for (var change : changes) {
      var entry = change.entry();
      if (change.after() != null && entry.config().params().awaitsSecondPeer()) {
        single.add(entry.uuid());
      } else {
        single.remove(entry.uuid());
      }
      for (var shard :
          change.shardsAffectedBy(
              one -> List.of(one.config().params(), RestoreRules.unfinished(one)))) {
        long replicas = count(catalog, entry, shard);
        if (change.after() != null
            && entry.hasShard(shard)
            && replicas < floor(catalog, balancer, entry, shard)) {
          lacking.put(entry.replica(shard), replicas);
        } else {
          lacking.remove(entry.replica(shard));
        }
      }
    }
  }

  /** Returns true if some shard needs a replica that one of this many peers could take. */
  boolean exists(int hosts) {
    return lacking.values().stream().anyMatch(replicas -> replicas < hosts);
  }

  /** Returns the commands that raise default factors, and forget drops that no longer matter. */
  List<CatalogCommand> commands(BalancerState balancer, int hosts) {
    var commands = new ArrayList<CatalogCommand>();
    if (hosts >= CollectionParams.DEFAULT_FACTOR) {
      var raise = CollectionDiff.ofReplicationFactor(CollectionParams.DEFAULT_FACTOR);
      single.stream()
          .limit(MAX_RAISED_PER_ROUND)
          .map(uuid -> seen.collection(uuid).orElseThrow().name())
          .forEach(name -> commands.add(new CatalogCommand.UpdateCollection(name, raise)));
    }
    for (var id : balancer.dropped()) {
      var entry = seen.collection(id.collection()).orElse(null);
      if (entry == null
          || !entry.hasShard(id.shard())
          || (entry.transfers().isEmpty()
              && count(seen, entry, id.shard())
                  >= ShardKeyPlacement.minReplicas(seen, entry, id.shard()))) {
        commands.add(BalancerState.forgetDrop(id));
      }
    }
    return commands;
  }

  private static long count(CatalogState catalog, CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, _ -> true)
        .filter(peer -> !catalog.listeners().contains(peer))
        .count();
  }
}
