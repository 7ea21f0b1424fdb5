package io.sampo.cluster.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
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
  static Layout troubled(Random random, int zones) {
    var sites = new ArrayList<Site>();
    int peers = 2 + random.nextInt(7);
    for (int peer = 1; peer <= peers; peer++) {
      boolean heard = random.nextInt(5) > 0;
      boolean leaves = random.nextInt(6) == 0;
      boolean takes = heard && !leaves && random.nextInt(8) > 0;
      sites.add(new Site(new PeerId(peer), zone(random, zones), heard, takes, false, leaves));
    }
    return new Layout(sites, shards(random, sites, true));
  }

  /** Generates a layout with all peers online and all replicas in sync, placed at random. */
  static Layout healthy(Random random, int zones) {
    var sites = new ArrayList<Site>();
    int peers = 2 + random.nextInt(7);
    for (int peer = 1; peer <= peers; peer++) {
      sites.add(new Site(new PeerId(peer), zone(random, zones), true, true, false, false));
    }
    return new Layout(sites, shards(random, sites, false));
  }

  private static String zone(Random random, int zones) {
    return "z" + random.nextInt(zones);
  }

  private static List<Placed> shards(Random random, List<Site> sites, boolean troubled) {
    var shards = new ArrayList<Placed>();
    for (int collection = 0; collection < 1 + random.nextInt(3); collection++) {
      int wanted = 1 + random.nextInt(3);
      for (int shard = 0; shard < 1 + random.nextInt(12); shard++) {
        var replicas = new TreeMap<PeerId, Held>(ReplicaSet.BY_ID);
        var holders = new ArrayList<>(sites);
        Collections.shuffle(holders, random);
        int copies = Math.min(sites.size(), troubled ? 1 + random.nextInt(4) : wanted);
        for (var site : holders.subList(0, copies)) {
          replicas.put(site.peer(), troubled ? held(random, site) : Held.COMPLETE);
        }
        shards.add(
            new Placed(
                new ReplicaId(new UUID(0, collection), new ShardId(shard)),
                wanted,
                troubled && random.nextBoolean(),
                replicas,
                0,
                0,
                troubled && random.nextInt(10) == 0));
      }
    }
    return shards;
  }

  private static Held held(Random random, Site site) {
    if (!site.heard()) {
      return random.nextBoolean() ? Held.LOST : Held.BEHIND;
    }
    return switch (random.nextInt(12)) {
      case 0 -> Held.LOST;
      case 1 -> Held.BEHIND;
      case 2 -> Held.ARRIVING;
      case 3 -> Held.LISTENING;
      default -> Held.COMPLETE;
    };
  }

  /** Returns the layout after applying the step. Fails if the step is invalid. */
  static Layout after(Layout layout, Step step) {
    return switch (step) {
      case Step.Replicate(var shard, var from, var to, _) -> copied(layout, shard, from, to, false);
      case Step.Move(var shard, var from, var to, _) -> copied(layout, shard, from, to, true);
      case Step.Drop(var shard, var peer, _) -> {
        var replicas = new TreeMap<>(of(layout, shard).replicas());
        if (replicas.remove(peer) == null) {
          throw new AssertionError("nothing to drop: " + step);
        }
        yield with(layout, shard, replicas);
      }
      case Step.Remove(var peer, _) -> {
        if (layout.shards().stream().anyMatch(shard -> shard.replicas().containsKey(peer))) {
          throw new AssertionError("it holds something: " + step);
        }
        yield new Layout(
            layout.sites().stream().filter(site -> !site.peer().equals(peer)).toList(),
            layout.shards());
      }
    };
  }

  private static Layout copied(
      Layout layout, ReplicaId shard, PeerId from, PeerId to, boolean moves) {
    var replicas = new TreeMap<>(of(layout, shard).replicas());
    if (replicas.get(from) != Held.COMPLETE || !site(layout, from).heard()) {
      throw new AssertionError("no source for " + shard + " at " + from);
    }
    if (!site(layout, to).takes() || replicas.put(to, Held.COMPLETE) != null) {
      throw new AssertionError("no target for " + shard + " at " + to);
    }
    if (moves) {
      replicas.remove(from);
    }
    return with(layout, shard, replicas);
  }

  static Placed of(Layout layout, ReplicaId id) {
    return layout.shards().stream().filter(it -> it.shard().equals(id)).findFirst().orElseThrow();
  }

  static Site site(Layout layout, PeerId peer) {
    return layout.sites().stream().filter(it -> it.peer().equals(peer)).findFirst().orElseThrow();
  }

  private static Layout with(Layout layout, ReplicaId id, SortedMap<PeerId, Held> replicas) {
    return new Layout(
        layout.sites(),
        layout.shards().stream()
            .map(
                it ->
                    it.shard().equals(id)
                        ? new Placed(
                            id,
                            it.wanted(),
                            it.exact(),
                            replicas,
                            it.bytes(),
                            it.traffic(),
                            it.busy())
                        : it)
            .toList());
  }

  /** Counts the shard's in-sync replicas on online peers. */
  static long good(Layout layout, Placed shard) {
    return shard.replicas().entrySet().stream()
        .filter(it -> it.getValue() == Held.COMPLETE && site(layout, it.getKey()).heard())
        .count();
  }
}
