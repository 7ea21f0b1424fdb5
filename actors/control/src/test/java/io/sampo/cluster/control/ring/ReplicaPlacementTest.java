package io.sampo.cluster.control.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Randomized tests of replica placement. A failure prints its seed; {@code -Dseed=N} runs only that
 * seed.
 */
class ReplicaPlacementTest {
  static LongStream seeds() {
    var one = Long.getLong("seed");
    return one == null ? LongStream.range(0, 200) : LongStream.of(one);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void replicasAreDealtEvenlyAndThoseOfAShardLieApart(long seed) {
    var random = new Random(seed);
    var peers =
        LongStream.range(0, 1 + random.nextInt(9))
            .mapToObj(_ -> new PeerId(random.nextLong(1, 1L << 53)))
            .toList();
    int shards = 1 + random.nextInt(40);
    int replicas = 1 + random.nextInt(12);

    var placement = ReplicaPlacement.assign(shards, replicas, peers, _ -> "", random.nextLong());

    assertThat(placement).hasSize(shards);
    var counts = new HashMap<PeerId, Integer>();
    peers.forEach(peer -> counts.put(peer, 0));
    for (int shard = 0; shard < shards; shard++) {
      var holders = placement.getOrDefault(new ShardId(shard), List.of());
      assertThat(holders).as("seed %d", seed).hasSize(Math.min(replicas, peers.size()));
      assertThat(new HashSet<>(holders)).as("seed %d", seed).hasSameSizeAs(holders);
      holders.forEach(peer -> counts.merge(peer, 1, Integer::sum));
    }
    assertThat(counts).as("seed %d: only peers that are there", seed).hasSize(peers.size());
    var sorted = counts.values().stream().sorted().toList();
    assertThat(sorted.getLast() - sorted.getFirst()).as("seed %d", seed).isLessThanOrEqualTo(1);
  }

  @Test
  void placementIsRandomButDeterministicPerSeed() {
    var peers = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    var first = new HashSet<PeerId>();
    for (long chance = 0; chance < 50; chance++) {
      var placement = ReplicaPlacement.assign(1, 1, peers, _ -> "", chance);
      assertThat(ReplicaPlacement.assign(1, 1, peers.reversed(), _ -> "", chance))
          .isEqualTo(placement);
      first.addAll(placement.getOrDefault(new ShardId(0), List.of()));
    }
    assertThat(first).containsExactlyInAnyOrderElementsOf(peers);
  }

  @Test
  void deadPeersAreAvoidedWhileEnoughAreAlive() {
    var known = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    var alive = List.of(new PeerId(1), new PeerId(3));
    assertThat(ReplicaPlacement.pool(2, known, alive, Set.of())).isEqualTo(alive);
    assertThat(ReplicaPlacement.pool(3, known, alive, Set.of())).isEqualTo(known);
    assertThat(ReplicaPlacement.pool(9, known, alive, Set.of())).isEqualTo(known);
  }

  @Test
  void listenersAreInThePoolOnlyWithoutOtherPeers() {
    var normal = new PeerId(1);
    var listener = new PeerId(2);
    var known = List.of(normal, listener);

    assertThat(ReplicaPlacement.pool(2, known, known, Set.of(listener))).containsExactly(normal);
    assertThat(ReplicaPlacement.pool(1, known, List.of(listener), Set.of(listener)))
        .containsExactly(normal);
    assertThat(ReplicaPlacement.pool(1, known, known, Set.copyOf(known))).isEqualTo(known);
  }

  @Test
  void replicasOfAShardGoToDifferentZonesEvenIfOneZoneIsSmall() {
    var peers = LongStream.rangeClosed(1, 9).mapToObj(PeerId::new).toList();
    Function<PeerId, String> zone = peer -> "zone-" + (peer.value() - 1) / 4;

    var placement = ReplicaPlacement.assign(40, 3, peers, zone, 1).values();

    assertThat(placement)
        .allSatisfy(holders -> assertThat(holders).map(zone).hasSize(3).doesNotHaveDuplicates());
    assertThat(placement).filteredOn(holders -> holders.contains(peers.getFirst())).hasSize(10);
  }
}
