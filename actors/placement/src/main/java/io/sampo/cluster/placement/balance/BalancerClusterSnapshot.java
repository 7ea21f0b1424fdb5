package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.placement.balance.core.ClusterLayout;
import io.sampo.cluster.placement.balance.core.DiskCapacity;
import io.sampo.cluster.placement.balance.core.ReplicaHealth;
import io.sampo.cluster.placement.balance.core.ReplicaPlacementCandidate;
import io.sampo.cluster.placement.balance.core.ShardPlacement;
import io.sampo.cluster.placement.balance.core.TransferThrottle.Link;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An immutable snapshot of the cluster, from which the balance planner's input is derived.
 *
 * @param known all peers of the cluster
 * @param reachable the peers whose health lets them keep replicas and be sources of copies
 * @param full the reachable peers that can neither take a replica nor recover one
 * @param steady the peers that have been reachable long enough to receive replicas
 * @param lost the peers that have been out of service or full for the grace period
 * @param overdue by peer, the further replicas that have failed to recover for that long
 * @param lacksReplicas true if a shard needs another replica, and a peer could take it
 * @param weights shard sizes and load; missing shards count as small and idle
 */
record BalancerClusterSnapshot(
    CatalogState catalog,
    BalancerState balancerState,
    Set<PeerId> known,
    Set<PeerId> reachable,
    Set<PeerId> full,
    Set<PeerId> steady,
    Set<PeerId> lost,
    Map<PeerId, Set<ReplicaId>> overdue,
    boolean lacksReplicas,
    ShardLoadStats weights) {

  /**
   * Builds the planner's input.
   *
   * @param strict true to target each collection's replication factor rather than each shard's
   *     current replica count
   */
  ClusterLayout layout(boolean strict) {
    var sites = known.stream().sorted(ReplicaSet.BY_ID).map(this::placementPeer).toList();
    var shards = new ArrayList<ShardPlacement>();
    for (var entry : catalog.collections().values()) {
      entry.shardIds().forEach(shard -> shards.add(placed(entry, shard, strict)));
    }
    var capacities = new HashMap<>(weights.capacities());
    for (var peer : full) {
      capacities.put(peer, capacities.getOrDefault(peer, DiskCapacity.UNKNOWN).closed());
    }
    return new ClusterLayout(sites, shards, capacities);
  }

  /**
   * Returns false if a plan without spreading is empty, which needs no look at the shards. A
   * shard's target is its current number of replicas, unless it lacks some, another target is
   * stored or it relies on a listener.
   */
  boolean mayNeedRepair() {
    return lacksReplicas
        || !balancerState.orders().isEmpty()
        || !balancerState.draining().isEmpty()
        || !overdue.isEmpty()
        || lost.stream().anyMatch(this::hasReplicas)
        || catalog.listeners().stream().anyMatch(this::hasReplicas);
  }

  /** Returns true if the snapshots differ in nothing but their collections. */
  boolean hasSameConditions(BalancerClusterSnapshot other) {
    return equals(
        new BalancerClusterSnapshot(
            catalog,
            other.balancerState,
            other.known,
            other.reachable,
            other.full,
            other.steady,
            other.lost,
            other.overdue,
            other.lacksReplicas,
            other.weights));
  }

  /** Returns the peers that are down or not yet steady, and whose return may change the plan. */
  List<Long> awaitedPeers() {
    return known.stream()
        .filter(peer ->
            placementPeer(peer).acceptsReplicasLater()
                || (!reachable.contains(peer) && !lost.contains(peer) && hasReplicas(peer)))
        .map(PeerId::value)
        .sorted()
        .toList();
  }

  int countReplicas(PeerId peer) {
    return catalog.collections().values().stream()
        .mapToInt(entry -> entry.replicasByPeer().getOrDefault(peer.value(), 0))
        .sum();
  }

  boolean hasReplicas(PeerId peer) {
    return catalog.hostingPeers().contains(peer.value());
  }

  private ReplicaPlacementCandidate placementPeer(PeerId peer) {
    var traits = balancerState.traits(peer);
    boolean leaves = balancerState.draining().contains(peer);
    boolean mayTake = !leaves && !traits.listener();
    return new ReplicaPlacementCandidate(
        peer,
        traits.zone(),
        reachable.contains(peer),
        mayTake && steady.contains(peer),
        mayTake && !steady.contains(peer) && !lost.contains(peer),
        leaves);
  }

  private ShardPlacement placed(CollectionEntry entry, ShardId shard, boolean strict) {
    var id = entry.replica(shard);
    var replicas = new TreeMap<PeerId, ReplicaHealth>(ReplicaSet.BY_ID);
    for (var replica : entry.replicas(shard).entrySet()) {
      var peer = new PeerId(replica.getKey());
      var state = replica.getValue();
      if (!isExtra(peer, state)) {
        boolean isLost = state == ReplicaState.DEAD && isOverdue(id, peer);
        replicas.put(peer, isLost ? ReplicaHealth.LOST : held(peer, state));
      } else if (balancerState.draining().contains(peer)) {
        replicas.put(peer, ReplicaHealth.LISTENING); // only to be dropped
      }
    }
    // Skip a shard during resharding, unless it has a replica that will not return. Resharding
    // cannot finish until that replica is replaced.
    boolean busy =
        entry.resharding() != null
            && !replicas.containsValue(ReplicaHealth.LOST)
            && replicas.keySet().stream().noneMatch(this::isGone);
    for (var transfer : entry.transfers()) {
      busy |= transfer.shard() == shard.value() || transfer.target() == shard.value();
      if (transfer.shard() == shard.value() && !transfer.sync()) {
        replicas.remove(new PeerId(transfer.from()));
      }
    }
    var ordered = balancerState.replicaTarget(id);
    // A shard key may have its own replication factor.
    boolean byFactor = strict && !entry.isKeyed();
    int otherwise =
        byFactor
            ? entry.config().params().replicationFactor()
            : Math.max(
                toKeep(entry, shard), ReplicaShortage.floor(catalog, balancerState, entry, shard));
    var listed = Set.copyOf(ShardKeyPlacement.of(catalog, entry, shard).peerIds());
    // A listener that serves as the only copy stops doing so once a normal peer has the shard. That
    // is no reason to leave a placement that lists only listeners.
    long serving =
        replicas.keySet().stream()
            .filter(peer ->
                catalog.listeners().contains(peer) && !balancerState.draining().contains(peer))
            .filter(_ -> listed.isEmpty() || !catalog.listeners().containsAll(listed))
            .count();
    return new ShardPlacement(
        id,
        ordered.orElse(otherwise) + (int) serving,
        byFactor || ordered.isPresent(),
        replicas,
        weights.bytes().getOrDefault(id, 0L),
        weights.traffic().getOrDefault(id, 0.0) / Math.max(1, replicas.size()),
        busy,
        listed);
  }

  /** Returns true for a listener's replica, which is neither counted, moved nor rebuilt. */
  private boolean isExtra(PeerId peer, ReplicaState state) {
    return catalog.listeners().contains(peer) && !state.isActive();
  }

  /**
   * Returns how many replicas a shard is to have on normal peers if no target is stored. That is as
   * many as it has, plus one for each listener that it needs for its replication factor.
   */
  private int toKeep(CollectionEntry entry, ShardId shard) {
    var peers = new HashSet<>(entry.replicas(shard).keySet());
    entry.transfers().stream()
        .filter(move -> !move.sync() && move.toShard() == null && move.shard() == shard.value())
        .forEach(move -> peers.remove(move.from()));
    int all = peers.size();
    catalog.listeners().forEach(listener -> peers.remove(listener.value()));
    if (peers.size() == all) {
      return all;
    }
    int factor =
        Objects.requireNonNullElse(
            ShardKeyPlacement.of(catalog, entry, shard).replicas(),
            entry.config().params().replicationFactor());
    return Math.max(peers.size(), Math.min(factor, all));
  }

  /**
   * Returns the peers whose replicas are replaced by copying other replicas. Their shards need
   * stored targets, or each new copy would raise the number of replicas to keep.
   */
  List<PeerId> gone() {
    return Stream.of(lost, overdue.keySet(), balancerState.draining())
        .flatMap(Set::stream)
        .distinct()
        .filter(peer -> lost.contains(peer) || overdue.containsKey(peer) || isGone(peer))
        .toList();
  }

  private boolean isOverdue(ReplicaId shard, PeerId peer) {
    return overdue.getOrDefault(peer, Set.of()).contains(shard);
  }

  /**
   * Returns true if a peer is down, and the grace period or an operator's drain has given it up.
   */
  private boolean isGone(PeerId peer) {
    return !reachable.contains(peer)
        && (lost.contains(peer) || balancerState.draining().contains(peer));
  }

  private ReplicaHealth held(PeerId peer, ReplicaState state) {
    if (!reachable.contains(peer)) {
      return lost.contains(peer) ? ReplicaHealth.LOST : ReplicaHealth.BEHIND;
    }
    return switch (state) {
      case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN -> ReplicaHealth.COMPLETE;
      case LISTENER -> ReplicaHealth.LISTENING;
      case DEAD -> lost.contains(peer) ? ReplicaHealth.LOST : ReplicaHealth.BEHIND;
      case INITIALIZING, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, ACTIVE_READ ->
          ReplicaHealth.ARRIVING;
    };
  }

  /** Returns the running transfers of all collections. */
  List<Link> transfers() {
    return catalog.busyCollections().stream()
        .flatMap(entry -> entry.transfers().stream().map(transfer -> transfer.of(entry)))
        .map(transfer -> new Link(transfer.replica(), transfer.from(), transfer.to()))
        .toList();
  }

  /**
   * Returns the desired replica count of each shard that {@code peer} hosts, except as a Listener.
   * This is the stored target if there is one, and the current count otherwise.
   */
  Map<ReplicaId, Integer> heldBy(PeerId peer) {
    if (!hasReplicas(peer)) {
      return Map.of();
    }
    var held = new HashMap<ReplicaId, Integer>();
    for (var entry : catalog.collections().values()) {
      for (var shard : entry.shardIds()) {
        if (entry.stateAt(peer, shard).filter(state -> !isExtra(peer, state)).isPresent()) {
          var id = entry.replica(shard);
          held.put(id, balancerState.replicaTarget(id).orElseGet(() -> toKeep(entry, shard)));
        }
      }
    }
    return held;
  }

  /**
   * Like {@link #heldBy}, for the replicas that are rebuilt if the peer is {@linkplain #gone gone}.
   * A peer that is only full keeps those that are in sync, and one that is not lost all but the
   * overdue ones.
   */
  Map<ReplicaId, Integer> toReplace(PeerId peer) {
    var held = new HashMap<>(heldBy(peer));
    if (!lost.contains(peer) && !isGone(peer)) {
      held.keySet().removeIf(id -> !isOverdue(id, peer));
    } else if (reachable.contains(peer)) {
      held.keySet().removeIf(id -> catalog.stateAt(peer, id).orElse(null) != ReplicaState.DEAD);
    }
    return held;
  }

  /**
   * Returns the keys of the balancer's finished replica count changes. A key is the id of the
   * collection or peer that caused the change. A change is finished once each of its shards has
   * exactly the wanted number of healthy replicas, or was deleted.
   */
  List<String> completedTargets() {
    if (balancerState.orders().isEmpty()) {
      return List.of();
    }
    var open =
        layout(false).shards().stream()
            .filter(shard -> shard.exact() && !isDone(shard))
            .map(ShardPlacement::shard)
            .collect(Collectors.toSet());
    return balancerState.orders().entrySet().stream()
        .filter(order -> Collections.disjoint(order.getValue().keySet(), open))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isDone(ShardPlacement shard) {
    return !shard.busy()
        && shard.replicas().size() == shard.wanted()
        && shard.replicas().values().stream().allMatch(ReplicaHealth::isGood);
  }
}
