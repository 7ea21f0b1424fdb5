package io.sampo.cluster.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ToDoubleFunction;

/** A layout on which steps are tried out: each is done at once and has succeeded. */
final class Draft {
  /** Shards below this size weigh little, however small the others are. */
  private static final long SMALL_BYTES = 64L << 20;

  /** The same of searched bytes a second: about a hundredth of what a processor does. */
  private static final double LITTLE_TRAFFIC = 20 << 20;

  /** Traffic varies, so a difference up to this share of two peers' sum is no reason to move. */
  private static final double NOISE = 0.15;

  private static final Site GONE = new Site(new PeerId(0), "", false, false, false, false);

  private final SortedMap<PeerId, Site> sites = new TreeMap<>(ReplicaSet.BY_ID);
  private final Map<ReplicaId, Shard> shards = new HashMap<>();
  private final List<Shard> inOrder = new ArrayList<>();
  private final Map<PeerId, Double> weights = new HashMap<>();
  private final Map<PeerId, Double> heats = new HashMap<>();
  private final Map<PeerId, Integer> counts = new HashMap<>();
  private final Map<PeerId, Integer> sources = new HashMap<>();
  private final Map<Share, Integer> shares = new HashMap<>();

  /** What a peer holds of a collection. */
  private record Share(PeerId peer, UUID collection) {}

  /** A shard whose replicas change. */
  static final class Shard {
    final Placed placed;
    final TreeMap<PeerId, Held> replicas;

    /** Size of a replica, in parts of the usual size. */
    final double weight;

    /** Its traffic, in parts of the usual one. */
    final double heat;

    Shard(Placed placed, double weight, double heat) {
      this.placed = placed;
      this.replicas = Placed.byPeer(placed.replicas());
      this.weight = weight;
      this.heat = heat;
    }

    ReplicaId id() {
      return placed.shard();
    }

    boolean isQuiet() {
      return !placed.busy() && !replicas.containsValue(Held.ARRIVING);
    }
  }

  Draft(Layout layout) {
    layout.sites().forEach(site -> sites.put(site.peer(), site));
    double usualBytes = Math.max(SMALL_BYTES, mean(layout, Placed::bytes));
    double usualTraffic = Math.max(LITTLE_TRAFFIC, mean(layout, Placed::traffic));
    for (var placed : layout.shards()) {
      var shard = new Shard(placed, placed.bytes() / usualBytes, placed.traffic() / usualTraffic);
      shards.put(placed.shard(), shard);
      inOrder.add(shard);
      shard.replicas.keySet().forEach(peer -> count(shard, peer, 1));
    }
  }

  /** Over all replicas. */
  private static double mean(Layout layout, ToDoubleFunction<Placed> figure) {
    long replicas = layout.shards().stream().mapToLong(shard -> shard.replicas().size()).sum();
    return layout.shards().stream()
            .mapToDouble(shard -> figure.applyAsDouble(shard) * shard.replicas().size())
            .sum()
        / Math.max(1, replicas);
  }

  List<Shard> shards() {
    return inOrder;
  }

  Collection<Site> sites() {
    return sites.values();
  }

  /** A peer that is in no book holds nothing that could be used. */
  Site site(PeerId peer) {
    return sites.getOrDefault(peer, GONE);
  }

  /** Number, size and traffic of what it holds, in usual replicas. */
  double load(PeerId peer) {
    return count(peer) + weight(peer) + heat(peer);
  }

  private double heat(PeerId peer) {
    return heats.getOrDefault(peer, 0.0);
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
   * By how much the cluster is more even when that replica moves: the fall of the sum of squares of
   * what each peer holds, in replicas, in bytes, in traffic, and in replicas of each collection.
   * Two replicas more than another peer has are worth a gain of 2.
   */
  double gain(Shard shard, PeerId from, PeerId to) {
    var collection = shard.id().collection();
    return fall(count(from) - count(to), 1)
        + fall(weight(from) - weight(to), shard.weight)
        + trafficGain(shard, from, to)
        + fall(share(from, collection) - share(to, collection), 1);
  }

  /** A loss counts in full, a gain only beyond the noise: so a shard does not go back and forth. */
  double trafficGain(Shard shard, PeerId from, PeerId to) {
    double gap = heat(from) - heat(to);
    double sure = fall(gap - NOISE * (heat(from) + heat(to)), shard.heat);
    return Math.min(fall(gap, shard.heat), Math.max(0, sure));
  }

  private static double fall(double gap, double moved) {
    return 2 * moved * (gap - moved);
  }

  /** How many replicas of that shard are in that zone. */
  long inZone(Shard shard, String zone) {
    return shard.replicas.keySet().stream().filter(peer -> site(peer).zone().equals(zone)).count();
  }

  /**
   * The best peer for one more replica: in a zone with few of that shard, then with little load.
   */
  Optional<PeerId> target(Shard shard) {
    return sites.values().stream()
        .filter(site -> site.takes() && !shard.replicas.containsKey(site.peer()))
        .min(
            Comparator.<Site>comparingLong(site -> inZone(shard, site.zone()))
                .thenComparingDouble(site -> load(site.peer()))
                .thenComparingInt(site -> share(site.peer(), shard.id().collection())))
        .map(Site::peer);
  }

  /** Whether an empty peer has just come, which will be the best target in a few seconds. */
  boolean hasNewcomer() {
    return sites.values().stream()
        .anyMatch(site -> site.later() && site.heard() && count(site.peer()) == 0);
  }

  /** Whether there will be a target though there is none now. */
  boolean hasLaterTarget(Shard shard) {
    return sites.values().stream()
        .anyMatch(site -> site.later() && !shard.replicas.containsKey(site.peer()));
  }

  /** A complete replica to copy, of a peer from which little else is copied. */
  Optional<PeerId> source(Shard shard) {
    return shard.replicas.entrySet().stream()
        .filter(replica -> replica.getValue() == Held.COMPLETE && site(replica.getKey()).heard())
        .map(Map.Entry::getKey)
        .min(Comparator.comparingInt(peer -> sources.getOrDefault(peer, 0)));
  }

  void apply(Step step) {
    switch (step) {
      case Step.Replicate(var id, var from, var to, _) -> {
        sources.merge(from, 1, Integer::sum);
        put(id, to);
      }
      case Step.Move(var id, var from, var to, _) -> {
        sources.merge(from, 1, Integer::sum);
        take(id, from);
        put(id, to);
      }
      case Step.Drop(var id, var peer, _) -> take(id, peer);
      case Step.Remove(var peer, _) -> sites.remove(peer);
    }
  }

  private void put(ReplicaId id, PeerId peer) {
    var shard = shard(id);
    shard.replicas.put(peer, Held.COMPLETE);
    count(shard, peer, 1);
  }

  private void take(ReplicaId id, PeerId peer) {
    var shard = shard(id);
    shard.replicas.remove(peer);
    count(shard, peer, -1);
  }

  private Shard shard(ReplicaId id) {
    var shard = shards.get(id);
    if (shard == null) {
      throw new IllegalStateException("no shard " + id);
    }
    return shard;
  }

  private void count(Shard shard, PeerId peer, int replicas) {
    counts.merge(peer, replicas, Integer::sum);
    weights.merge(peer, replicas * shard.weight, Double::sum);
    heats.merge(peer, replicas * shard.heat, Double::sum);
    shares.merge(new Share(peer, shard.id().collection()), replicas, Integer::sum);
  }
}
