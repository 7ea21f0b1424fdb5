package io.sampo.cluster.placement.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Generates random cluster layouts, and applies balancer steps to them. */
final class GeneratedLayout {
  private GeneratedLayout() {}

  /**
   * Generates a layout with offline, draining and listener peers, and replicas of any health.
   *
   * @param zones the number of zones; 1 puts all peers in the same zone
   */
  static ClusterLayout troubled(Random random, int zones) {
    var sites = new ArrayList<ReplicaPlacementCandidate>();
    int peers = 2 + random.nextInt(7);
    for (int peer = 1; peer <= peers; peer++) {
      boolean heard = random.nextInt(5) > 0;
      boolean leaves = random.nextInt(6) == 0;
      boolean takes = heard && !leaves && random.nextInt(8) > 0;
      sites.add(
          new ReplicaPlacementCandidate(
              new PeerId(peer), zone(random, zones), heard, takes, false, leaves));
    }
    return new ClusterLayout(sites, shards(random, sites, true), Map.of());
  }

  /** Generates a layout with all peers online and all replicas in sync, placed at random. */
  static ClusterLayout healthy(Random random, int zones) {
    var sites = new ArrayList<ReplicaPlacementCandidate>();
    int peers = 2 + random.nextInt(7);
    for (int peer = 1; peer <= peers; peer++) {
      sites.add(
          new ReplicaPlacementCandidate(
              new PeerId(peer), zone(random, zones), true, true, false, false));
    }
    return new ClusterLayout(sites, shards(random, sites, false), Map.of());
  }

  /** Gives the shards random sizes, and the peers disks that their replicas fill or overfill. */
  static ClusterLayout withDisks(Random random, ClusterLayout layout) {
    var shards =
        layout.shards().stream()
            .map(it ->
                new ShardPlacement(
                    it.shard(),
                    it.wanted(),
                    it.exact(),
                    it.replicas(),
                    random.nextLong(1L << 30),
                    0,
                    it.busy(),
                    Set.of()))
            .toList();
    var sized = new ClusterLayout(layout.sites(), shards, Map.of());
    var capacities = new HashMap<PeerId, DiskCapacity>();
    for (var site : layout.sites()) {
      long maxBytes = heldBytes(sized, site.peer()) + random.nextLong(-4L << 30, 8L << 30);
      capacities.put(site.peer(), new DiskCapacity(maxBytes, maxBytes - (32 << 20)));
    }
    return new ClusterLayout(layout.sites(), shards, capacities);
  }

  static long heldBytes(ClusterLayout layout, PeerId peer) {
    return layout.shards().stream()
        .filter(shard -> shard.replicas().containsKey(peer))
        .mapToLong(ShardPlacement::bytes)
        .sum();
  }

  private static String zone(Random random, int zones) {
    return "z" + random.nextInt(zones);
  }

  private static List<ShardPlacement> shards(
      Random random, List<ReplicaPlacementCandidate> sites, boolean troubled) {
    var shards = new ArrayList<ShardPlacement>();
    for (int collection = 0; collection < 1 + random.nextInt(3); collection++) {
      int wanted = 1 + random.nextInt(3);
      for (int shard = 0; shard < 1 + random.nextInt(12); shard++) {
        var replicas = new TreeMap<PeerId, ReplicaHealth>(ReplicaSet.BY_ID);
        var holders = new ArrayList<>(sites);
        Collections.shuffle(holders, random);
        int copies = Math.min(sites.size(), troubled ? 1 + random.nextInt(4) : wanted);
        for (var site : holders.subList(0, copies)) {
          replicas.put(site.peer(), troubled ? held(random, site) : ReplicaHealth.COMPLETE);
        }
        shards.add(
            new ShardPlacement(
                new ReplicaId(new UUID(0, collection), new ShardId(shard)),
                wanted,
                troubled && random.nextBoolean(),
                replicas,
                0,
                0,
                troubled && random.nextInt(10) == 0,
                Set.of()));
      }
    }
    return shards;
  }

  private static ReplicaHealth held(Random random, ReplicaPlacementCandidate site) {
    if (!site.reachable()) {
      return random.nextBoolean() ? ReplicaHealth.LOST : ReplicaHealth.BEHIND;
    }
    return switch (random.nextInt(12)) {
      case 0 -> ReplicaHealth.LOST;
      case 1 -> ReplicaHealth.BEHIND;
      case 2 -> ReplicaHealth.ARRIVING;
      case 3 -> ReplicaHealth.LISTENING;
      default -> ReplicaHealth.COMPLETE;
    };
  }

  /** Returns the layout after applying the step. Fails if the step is invalid. */
  static ClusterLayout after(ClusterLayout layout, BalanceStep step) {
    return switch (step) {
      case BalanceStep.Replicate(var shard, var from, var to, _) ->
          copied(layout, shard, from, to, false);
      case BalanceStep.Move(var shard, var from, var to, _) ->
          copied(layout, shard, from, to, true);
      case BalanceStep.Drop(var shard, var peer, _) -> {
        var replicas = new TreeMap<>(of(layout, shard).replicas());
        if (replicas.remove(peer) == null) {
          throw new AssertionError("nothing to drop: " + step);
        }
        yield with(layout, shard, replicas);
      }
      case BalanceStep.Remove(var peer, _) -> {
        if (layout.shards().stream().anyMatch(shard -> shard.replicas().containsKey(peer))) {
          throw new AssertionError("it holds something: " + step);
        }
        yield new ClusterLayout(
            layout.sites().stream().filter(site -> !site.peer().equals(peer)).toList(),
            layout.shards(),
            layout.capacities());
      }
    };
  }

  private static ClusterLayout copied(
      ClusterLayout layout, ReplicaId shard, PeerId from, PeerId to, boolean moves) {
    var replicas = new TreeMap<>(of(layout, shard).replicas());
    if (replicas.get(from) != ReplicaHealth.COMPLETE || !site(layout, from).reachable()) {
      throw new AssertionError("no source for " + shard + " at " + from);
    }
    if (!site(layout, to).acceptsReplicas() || replicas.put(to, ReplicaHealth.COMPLETE) != null) {
      throw new AssertionError("no target for " + shard + " at " + to);
    }
    if (moves) {
      replicas.remove(from);
    }
    return with(layout, shard, replicas);
  }

  static ShardPlacement of(ClusterLayout layout, ReplicaId id) {
    return layout.shards().stream().filter(it -> it.shard().equals(id)).findFirst().orElseThrow();
  }

  static ReplicaPlacementCandidate site(ClusterLayout layout, PeerId peer) {
    return layout.sites().stream().filter(it -> it.peer().equals(peer)).findFirst().orElseThrow();
  }

  private static ClusterLayout with(
      ClusterLayout layout, ReplicaId id, SortedMap<PeerId, ReplicaHealth> replicas) {
    return new ClusterLayout(
        layout.sites(),
        layout.shards().stream()
            .map(it ->
                it.shard().equals(id)
                    ? new ShardPlacement(
                        id,
                        it.wanted(),
                        it.exact(),
                        replicas,
                        it.bytes(),
                        it.traffic(),
                        it.busy(),
                        Set.of())
                    : it)
            .toList(),
        layout.capacities());
  }

  /** Counts the shard's in-sync replicas on online peers. */
  static long good(ClusterLayout layout, ShardPlacement shard) {
    return shard.replicas().entrySet().stream()
        .filter(
            it -> it.getValue() == ReplicaHealth.COMPLETE && site(layout, it.getKey()).reachable())
        .count();
  }
}
