package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the shard keys that have fewer replicas than on the source, although this cluster has the
 * peers for more. A key that follows the source's replication factor needs this cluster's. Pure.
 */
record ReplicaMirror(CollectionEntry entry, Listing.Item source, int peers) {
  /**
   * The most shards in one order to the balancer, which keeps its command small. The others are
   * ordered when these have their replicas.
   */
  private static final int MAX_ORDERED_SHARDS = 1_000;

  private record Shortage(ShardKeyEntry key, int own, int source) {}

  /** Reports only the first such key, so that thousands of them make one difference. */
  Optional<Difference> difference() {
    return shortages(0)
        .findFirst()
        .map(found ->
            new Difference(
                Difference.Kind.REPLICAS,
                entry.name(),
                "Shard key %s of collection `%s` has %d replicas on its source, but %d here"
                    .formatted(
                        found.key().key().shown(), entry.name(), found.source(), found.own()),
                null));
  }

  /**
   * Returns the command that orders the missing replicas from the balancer, unless an earlier order
   * is still running. An order for more replicas than there are peers is replaced.
   */
  Optional<CatalogCommand> command(CatalogState catalog) {
    // The suffix keeps this order apart from that for a new replication factor, which is named by
    // the collection's id alone.
    var name = entry.uuid() + "-keys";
    var pending = BalancerState.orderOf(catalog.keys(), name);
    if (StandbyRules.writerTerm(catalog, entry.uuid()) == 0
        || pending.filter(this::isFeasible).isPresent()) {
      return Optional.empty();
    }
    var targets = new HashMap<ReplicaId, Integer>();
    for (var shortage : shortages(entry.config().params().replicationFactor()).toList()) {
      int wanted = Math.min(shortage.source(), peers);
      for (var shard : shortage.key().shardIds()) {
        if (entry.replicas(shard).size() < wanted && targets.size() < MAX_ORDERED_SHARDS) {
          targets.put(entry.replica(shard), wanted);
        }
      }
    }
    return targets.isEmpty() && pending.isEmpty()
        ? Optional.empty()
        : Optional.of(BalancerState.order(name, targets));
  }

  private boolean isFeasible(Map<ReplicaId, Integer> targets) {
    return targets.values().stream().allMatch(replicas -> replicas <= peers);
  }

  /**
   * Returns the keys with too few replicas, if those that the source does not list need so many.
   */
  private Stream<Shortage> shortages(int ofUnlisted) {
    var listed = new HashMap<ShardKey, Integer>();
    source
        .keys()
        .forEach(key -> listed.put(key.key(), Objects.requireNonNullElse(key.replicas(), 0)));
    return entry.keys().stream()
        .filter(own -> ofUnlisted > 1 || listed.containsKey(own.key()))
        .map(own -> new Shortage(own, replicas(own), listed.getOrDefault(own.key(), ofUnlisted)))
        .filter(found -> found.own() < Math.min(found.source(), peers));
  }

  private int replicas(ShardKeyEntry key) {
    return Objects.requireNonNullElse(
        ShardKeyProperties.of(entry, key).replicas(), entry.config().params().replicationFactor());
  }
}
