package io.sampo.cluster.placement.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * A mutable copy of the replica placement. The planner applies each planned step to this copy, as
 * if the step had already succeeded.
 */
final class SimulatedReplicaPlacement {
  /**
   * The lower bound of the average replica size, by which replica sizes are normalized. The bound
   * keeps size differences between tiny shards from triggering moves.
   */
  private static final long SMALL_BYTES = 64L << 20;

  /**
   * The lower bound of the average search load, by which replica loads are normalized. The unit is
   * vector bytes searched per second; this value takes about 1% of one core.
   */
  private static final double MIN_TYPICAL_TRAFFIC = 20 << 20;

  /**
   * A difference in search load between two peers is ignored if it is below this fraction of their
   * combined load.
   */
  private static final double NOISE = 0.15;

  private static final ReplicaPlacementCandidate GONE =
      new ReplicaPlacementCandidate(new PeerId(0), "", false, false, false, false);

  private final SortedMap<PeerId, ReplicaPlacementCandidate> sites =
      new TreeMap<>(ReplicaSet.BY_ID);
  private final Map<ReplicaId, Shard> shards = new HashMap<>();
  private final List<Shard> inOrder = new ArrayList<>();
  private final Map<PeerId, Double> weights = new HashMap<>();
  private final Map<PeerId, Double> trafficByPeer = new HashMap<>();
  private final Map<PeerId, DiskCapacity> capacities;
  private final Map<PeerId, Long> heldBytes = new HashMap<>();
  private final Map<PeerId, Integer> counts = new HashMap<>();
  private final Map<PeerId, Integer> sources = new HashMap<>();
  private final Map<Share, Integer> shares = new HashMap<>();

  /** The key for counting a peer's replicas of one collection. */
  private record Share(PeerId peer, UUID collection) {}

  /** A shard and its simulated replicas. */
  static final class Shard {
    final ShardPlacement placed;
    final TreeMap<PeerId, ReplicaHealth> replicas;

    /** The size of one replica of this shard, relative to the cluster's average replica size. */
    final double weight;

    /**
     * The search load on one replica of this shard, relative to the cluster's average per replica.
     */
    final double heat;

    Shard(ShardPlacement placed, double weight, double heat) {
      this.placed = placed;
      this.replicas = ShardPlacement.byPeer(placed.replicas());
      this.weight = weight;
      this.heat = heat;
    }

    ReplicaId id() {
      return placed.shard();
    }

    Stream<PeerId> holders(ReplicaHealth health) {
      return replicas.keySet().stream().filter(peer -> replicas.get(peer) == health);
    }

    boolean isQuiet() {
      return !placed.busy() && !replicas.containsValue(ReplicaHealth.ARRIVING);
    }
  }

  SimulatedReplicaPlacement(ClusterLayout layout) {
    capacities = layout.capacities();
    layout.sites().forEach(site -> sites.put(site.peer(), site));
    double usualBytes = Math.max(SMALL_BYTES, mean(layout, ShardPlacement::bytes));
    double usualTraffic = Math.max(MIN_TYPICAL_TRAFFIC, mean(layout, ShardPlacement::traffic));
    for (var placed : layout.shards()) {
      var shard = new Shard(placed, placed.bytes() / usualBytes, placed.traffic() / usualTraffic);
      shards.put(placed.shard(), shard);
      inOrder.add(shard);
      shard.replicas.keySet().forEach(peer -> count(shard, peer, 1));
    }
  }

  /** Returns the mean of a value over all replicas. */
  private static double mean(ClusterLayout layout, ToDoubleFunction<ShardPlacement> figure) {
    long replicas = layout.shards().stream().mapToLong(shard -> shard.replicas().size()).sum();
    return layout.shards().stream()
            .mapToDouble(shard -> figure.applyAsDouble(shard) * shard.replicas().size())
            .sum()
        / Math.max(1, replicas);
  }

  List<Shard> shards() {
    return inOrder;
  }

  Collection<ReplicaPlacementCandidate> sites() {
    return sites.values();
  }

  /** Returns a peer's attributes. An unknown peer counts as unreachable. */
  ReplicaPlacementCandidate site(PeerId peer) {
    return sites.getOrDefault(peer, GONE);
  }

  /**
   * Returns a peer's load score. It is the sum of the peer's replica count, its replicas'
   * normalized sizes and their normalized search loads.
   */
  double load(PeerId peer) {
    return count(peer) + weight(peer) + trafficOf(peer);
  }

  private double trafficOf(PeerId peer) {
    return trafficByPeer.getOrDefault(peer, 0.0);
  }

  private double weight(PeerId peer) {
    return weights.getOrDefault(peer, 0.0);
  }

  int count(PeerId peer) {
    return counts.getOrDefault(peer, 0);
  }

  private int share(PeerId peer, UUID collection) {
    return shares.getOrDefault(new Share(peer, collection), 0);
  }

  /**
   * Returns how much moving a replica would reduce the imbalance between peers. Imbalance is the
   * sum of squares of each peer's replica count, bytes, search load and per-collection replica
   * count. For scale, evening out a difference of two replicas gives a gain of 2.
   */
  double gain(Shard shard, PeerId from, PeerId to) {
    var collection = shard.id().collection();
    return squaresDecrease(count(from) - count(to), 1)
        + squaresDecrease(weight(from) - weight(to), shard.weight)
        + trafficGain(shard, from, to)
        + squaresDecrease(share(from, collection) - share(to, collection), 1);
  }

  /**
   * Returns how much moving a replica would even out the search load. An improvement counts only as
   * far as it exceeds the noise threshold, while a deterioration counts in full. This keeps
   * replicas from moving back and forth.
   */
  double trafficGain(Shard shard, PeerId from, PeerId to) {
    double gap = trafficOf(from) - trafficOf(to);
    double sure = squaresDecrease(gap - NOISE * (trafficOf(from) + trafficOf(to)), shard.heat);
    return Math.min(squaresDecrease(gap, shard.heat), Math.max(0, sure));
  }

  private static double squaresDecrease(double gap, double moved) {
    return 2 * moved * (gap - moved);
  }

  /** Counts the shard's replicas in a zone. */
  long inZone(Shard shard, String zone) {
    return shard.replicas.keySet().stream().filter(peer -> site(peer).zone().equals(zone)).count();
  }

  private DiskCapacity capacity(PeerId peer) {
    return capacities.getOrDefault(peer, DiskCapacity.UNKNOWN);
  }

  boolean isLowOnSpace(PeerId peer) {
    return heldBytes.getOrDefault(peer, 0L) > capacity(peer).maxBytes();
  }

  /** Returns true if a peer can take a replica that a shard lacks without getting low on space. */
  boolean hasRoom(PeerId peer, Shard shard) {
    return fits(peer, shard.placed.bytes());
  }

  /**
   * Like {@link #hasRoom}, for a move that could be left out. It needs room for twice the replica,
   * because one that is larger than its estimate would otherwise be moved back.
   */
  boolean hasSpareRoom(PeerId peer, Shard shard) {
    return fits(peer, 2 * shard.placed.bytes());
  }

  private boolean fits(PeerId peer, long bytes) {
    return heldBytes.getOrDefault(peer, 0L) + bytes <= capacity(peer).fillBytes();
  }

  /**
   * Selects the peer for a new replica among the {@code allowed} ones. Prefers the zone with the
   * fewest replicas of the shard, and then the least loaded peer.
   */
  Optional<PeerId> target(Shard shard, Predicate<PeerId> allowed) {
    return sites.values().stream()
        .filter(site -> allowed.test(site.peer()))
        .filter(site -> site.acceptsReplicas() && !shard.replicas.containsKey(site.peer()))
        .min(
            Comparator.<ReplicaPlacementCandidate>comparingLong(site -> inZone(shard, site.zone()))
                .thenComparingDouble(site -> load(site.peer()))
                .thenComparingInt(site -> share(site.peer(), shard.id().collection())))
        .map(ReplicaPlacementCandidate::peer);
  }

  /**
   * Returns true if a peer without replicas has just joined but may not receive any yet. In a few
   * seconds it will be the best place for new replicas.
   */
  boolean hasNewcomer() {
    return sites.values().stream()
        .anyMatch(
            site -> site.acceptsReplicasLater() && site.reachable() && count(site.peer()) == 0);
  }

  /**
   * Returns true if some peer will become eligible to host the shard once it has been reachable
   * long enough, or has room.
   */
  boolean hasLaterTarget(Shard shard) {
    return sites.values().stream()
        .filter(site -> !shard.replicas.containsKey(site.peer()))
        .anyMatch(site ->
            site.acceptsReplicasLater()
                || (site.acceptsReplicas() && !hasRoom(site.peer(), shard)));
  }

  /**
   * Selects the source peer for a transfer. Among the peers with an in-sync replica, picks the one
   * with the fewest planned outgoing transfers.
   */
  Optional<PeerId> source(Shard shard) {
    return shard
        .holders(ReplicaHealth.COMPLETE)
        .filter(peer -> site(peer).reachable())
        .min(Comparator.comparingInt(peer -> sources.getOrDefault(peer, 0)));
  }

  void apply(BalanceStep step) {
    switch (step) {
      case BalanceStep.Replicate(var id, var from, var to, _) -> {
        sources.merge(from, 1, Integer::sum);
        put(id, to);
      }
      case BalanceStep.Move(var id, var from, var to, _) -> {
        sources.merge(from, 1, Integer::sum);
        take(id, from);
        put(id, to);
      }
      case BalanceStep.Drop(var id, var peer, _) -> take(id, peer);
      case BalanceStep.Remove(var peer, _) -> sites.remove(peer);
    }
  }

  private void put(ReplicaId id, PeerId peer) {
    var shard = Objects.requireNonNull(shards.get(id));
    shard.replicas.put(peer, ReplicaHealth.COMPLETE);
    count(shard, peer, 1);
  }

  private void take(ReplicaId id, PeerId peer) {
    var shard = Objects.requireNonNull(shards.get(id));
    shard.replicas.remove(peer);
    count(shard, peer, -1);
  }

  private void count(Shard shard, PeerId peer, int replicas) {
    counts.merge(peer, replicas, Integer::sum);
    heldBytes.merge(peer, replicas * shard.placed.bytes(), Long::sum);
    weights.merge(peer, replicas * shard.weight, Double::sum);
    trafficByPeer.merge(peer, replicas * shard.heat, Double::sum);
    shares.merge(new Share(peer, shard.id().collection()), replicas, Integer::sum);
  }
}
