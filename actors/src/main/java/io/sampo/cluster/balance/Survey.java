package io.sampo.cluster.balance;

import io.sampo.cluster.balance.core.Held;
import io.sampo.cluster.balance.core.Layout;
import io.sampo.cluster.balance.core.Pace.Link;
import io.sampo.cluster.balance.core.Placed;
import io.sampo.cluster.balance.core.Site;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An immutable snapshot of the cluster, from which the balance planner's input is derived.
 *
 * @param known all peers of the cluster
 * @param heard the peers that are reachable and have opened their shards
 * @param steady the peers that have been reachable long enough to receive replicas
 * @param lost the peers that have been unreachable for longer than the grace period
 * @param weights shard sizes and load; missing shards count as small and idle
 */
record Survey(
    CatalogState catalog,
    Agreed agreed,
    Set<PeerId> known,
    Set<PeerId> heard,
    Set<PeerId> steady,
    Set<PeerId> lost,
    ShardWeights weights) {

  /**
   * Builds the planner's input.
   *
   * @param strict true to target each collection's replication factor rather than each shard's
   *     current replica count
   */
  Layout layout(boolean strict) {
    var sites = known.stream().sorted(ReplicaSet.BY_ID).map(this::site).toList();
    var shards = new ArrayList<Placed>();
    for (var entry : catalog.collections().values()) {
      entry.shardIds().forEach(shard -> shards.add(placed(entry, shard, strict)));
    }
    return new Layout(sites, shards);
  }

  private Site site(PeerId peer) {
    var traits = agreed.traits(peer);
    boolean leaves = agreed.draining().contains(peer);
    boolean mayTake = !leaves && !traits.listener();
    return new Site(
        peer,
        traits.zone(),
        heard.contains(peer),
        mayTake && steady.contains(peer),
        mayTake && !steady.contains(peer) && !lost.contains(peer),
        leaves);
  }

  private Placed placed(CollectionEntry entry, ShardId shard, boolean strict) {
    var id = entry.replica(shard);
    var replicas = new TreeMap<PeerId, Held>(ReplicaSet.BY_ID);
    states(entry, shard).forEach((peer, state) -> replicas.put(peer, held(peer, state)));
    // Resharding cannot finish until lost replicas are replaced, so it must not block that.
    boolean busy = entry.resharding() != null && !replicas.containsValue(Held.LOST);
    for (var transfer : entry.transfers()) {
      busy |= transfer.shard() == shard.value() || transfer.target() == shard.value();
      if (transfer.shard() == shard.value() && !transfer.sync()) {
        replicas.remove(new PeerId(transfer.from()));
      }
    }
    var ordered = agreed.ordered(id);
    // A shard key may have its own replication factor, which is not stored.
    boolean byFactor = strict && !entry.isKeyed();
    int otherwise = byFactor ? entry.config().params().replicationFactor() : replicas.size();
    return new Placed(
        id,
        ordered.orElse(otherwise),
        byFactor || ordered.isPresent(),
        replicas,
        weights.bytes().getOrDefault(id, 0L),
        weights.traffic().getOrDefault(id, 0.0) / Math.max(1, replicas.size()),
        busy);
  }

  static Map<PeerId, ReplicaState> states(CollectionEntry entry, ShardId shard) {
    var states = new HashMap<PeerId, ReplicaState>();
    Objects.requireNonNullElse(entry.shards().get(shard.value()), Map.<Long, ReplicaState>of())
        .forEach((peer, state) -> states.put(new PeerId(peer), state));
    return states;
  }

  private Held held(PeerId peer, ReplicaState state) {
    if (!heard.contains(peer)) {
      return lost.contains(peer) ? Held.LOST : Held.BEHIND;
    }
    return switch (state) {
      case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN -> Held.COMPLETE;
      case LISTENER -> Held.LISTENING;
      case DEAD -> Held.BEHIND;
      case INITIALIZING, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, ACTIVE_READ ->
          Held.ARRIVING;
    };
  }

  /** Returns the running transfers of all collections. */
  List<Link> transfers() {
    return catalog.collections().values().stream()
        .flatMap(entry -> entry.transfers().stream())
        .map(transfer -> new Link(new PeerId(transfer.from()), new PeerId(transfer.to())))
        .toList();
  }

  /** Returns the target or else current replica count of each shard on a peer. */
  Map<ReplicaId, Integer> heldBy(PeerId peer) {
    var held = new HashMap<ReplicaId, Integer>();
    for (var entry : catalog.collections().values()) {
      for (var shard : entry.shardIds()) {
        var states = states(entry, shard);
        if (states.containsKey(peer)) {
          var id = entry.replica(shard);
          held.put(id, agreed.ordered(id).orElse(states.size()));
        }
      }
    }
    return held;
  }

  /**
   * Returns the names of the replica targets that are met: each shard has exactly that many healthy
   * replicas or was deleted.
   */
  List<String> carriedOut() {
    if (agreed.orders().isEmpty()) {
      return List.of();
    }
    var open =
        layout(false).shards().stream()
            .filter(shard -> shard.exact() && !isDone(shard))
            .map(Placed::shard)
            .collect(Collectors.toSet());
    return agreed.orders().entrySet().stream()
        .filter(order -> Collections.disjoint(order.getValue().keySet(), open))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isDone(Placed shard) {
    return !shard.busy()
        && shard.replicas().size() == shard.wanted()
        && shard.replicas().values().stream().allMatch(Held::isGood);
  }
}
