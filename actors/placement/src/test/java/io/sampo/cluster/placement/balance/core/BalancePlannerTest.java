package io.sampo.cluster.placement.balance.core;

import static io.sampo.cluster.placement.balance.core.GeneratedLayout.good;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.placement.balance.core.BalanceStep.Drop;
import io.sampo.cluster.placement.balance.core.BalanceStep.Move;
import io.sampo.cluster.placement.balance.core.BalanceStep.Remove;
import io.sampo.cluster.placement.balance.core.BalanceStep.Replicate;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BalancePlannerTest {
  private static final int SEEDS = 300;
  private static final int MAX_STEPS = 500;
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final PeerId THREE = new PeerId(3);
  private static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(0));

  @ParameterizedTest
  @ValueSource(ints = SEEDS)
  void noStepCostsAGoodCopyThatIsNeeded(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      var layout = GeneratedLayout.troubled(new Random(seed), 1 + seed % 3);
      for (var step : plan(layout, true)) {
        var next = GeneratedLayout.after(layout, step);
        for (var shard : layout.shards()) {
          long before = good(layout, shard);
          long after = good(next, GeneratedLayout.of(next, shard.shard()));
          long needed = Math.min(before, Math.min(shard.wanted(), placesFor(layout, shard)));
          assertThat(after)
              .as("good copies of %s after %s, seed %d", shard, step, seed)
              .isGreaterThanOrEqualTo(Math.max(needed, Math.min(before, 1)) - listening(shard));
        }
        layout = next;
      }
    }
  }

  /**
   * Counts the peers that are not draining and that hold, or could hold, a replica of the shard.
   */
  private static long placesFor(ClusterLayout layout, ShardPlacement shard) {
    return layout.sites().stream()
        .filter(site -> !site.draining())
        .filter(site -> {
          var held = shard.replicas().get(site.peer());
          return held == null ? site.acceptsReplicas() : held != ReplicaHealth.LOST;
        })
        .count();
  }

  private static long listening(ShardPlacement shard) {
    return shard.replicas().containsValue(ReplicaHealth.LISTENING) && shard.wanted() > 1 ? 1 : 0;
  }

  @ParameterizedTest
  @ValueSource(ints = SEEDS)
  void nothingIsLeftToDoWhenAllIsDone(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      var layout = GeneratedLayout.troubled(new Random(seed), 1 + seed % 3);
      var plan = plan(layout, true);
      assertThat(plan).as("seed %d", seed).hasSizeLessThan(MAX_STEPS);
      for (var step : plan) {
        layout = GeneratedLayout.after(layout, step);
      }
      assertThat(plan(layout, true)).as("seed %d", seed).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = SEEDS)
  void peersHoldEquallyManyReplicasInTheEnd(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      var end = end(GeneratedLayout.healthy(new Random(seed), 1));
      var counts = counts(end);
      assertThat(counts.getMax() - counts.getMin()).as("%s, seed %d", counts, seed).isLessThan(2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = SEEDS)
  void noStepMakesItsTargetLowOnSpaceAndPlanningComesToRest(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      var random = new Random(seed);
      var layout =
          GeneratedLayout.withDisks(
              random,
              seed % 2 == 0
                  ? GeneratedLayout.healthy(random, 1 + seed % 3)
                  : GeneratedLayout.troubled(random, 1 + seed % 3));
      // A move can make room for a step of an earlier phase, which the next plan then has.
      for (int round = 0; !plan(layout, true).isEmpty(); round++) {
        assertThat(round).as("seed %d", seed).isLessThan(10);
        for (var step : plan(layout, true)) {
          var next = GeneratedLayout.after(layout, step);
          for (var disk : layout.capacities().entrySet()) {
            long before = GeneratedLayout.heldBytes(layout, disk.getKey());
            assertThat(GeneratedLayout.heldBytes(next, disk.getKey()))
                .as("%s, seed %d", step, seed)
                .isLessThanOrEqualTo(Math.max(before, disk.getValue().fillBytes()));
          }
          layout = next;
        }
      }
    }
  }

  @Test
  void onlyAsManyReplicasAsNeededLeaveALowPeerAndNoneIfAllAreLow() {
    var shards = List.of(sized(0, ONE, 10), sized(1, ONE, 30), sized(2, TWO, 5), sized(3, TWO, 5));
    var low = new DiskCapacity(20, 15);
    var oneLow = new ClusterLayout(sites(2), shards, Map.of(ONE, low));
    var allLow = new ClusterLayout(sites(2), shards, Map.of(ONE, low, TWO, new DiskCapacity(9, 4)));

    assertThat(plan(oneLow, true))
        .startsWith(
            new BalanceStep.Move(shards.get(1).shard(), ONE, TWO, "peer 1 is low on disk space"))
        .filteredOn(step -> step.reason().contains("disk"))
        .hasSize(1);
    assertThat(plan(oneLow, false)).isEmpty();
    assertThat(plan(allLow, true)).isEmpty();
  }

  @Test
  void aDrainWaitsForRoomInsteadOfGivingUpACopy() {
    var sites = new ArrayList<>(sites(3));
    sites.set(0, new ReplicaPlacementCandidate(ONE, "", true, false, false, true));
    var shards = layout(sites, 2, ReplicaHealth.COMPLETE, ReplicaHealth.COMPLETE).shards();

    assertThat(plan(new ClusterLayout(sites, shards, Map.of()), false)).isNotEmpty();
    assertThat(
            plan(
                new ClusterLayout(sites, shards, Map.of(THREE, DiskCapacity.UNKNOWN.closed())),
                false))
        .isEmpty();
  }

  private static ShardPlacement sized(int shard, PeerId peer, long bytes) {
    var id = new ReplicaId(SHARD.collection(), new ShardId(shard));
    return new ShardPlacement(id, 1, true, replicas(peer), bytes, 0, false, Set.of());
  }

  private static ClusterLayout end(ClusterLayout begin) {
    var layout = begin;
    for (var step : plan(begin, true)) {
      layout = GeneratedLayout.after(layout, step);
    }
    return layout;
  }

  private static IntSummaryStatistics counts(ClusterLayout layout) {
    return layout.sites().stream()
        .mapToInt(site ->
            (int)
                layout.shards().stream()
                    .filter(shard -> shard.replicas().containsKey(site.peer()))
                    .count())
        .summaryStatistics();
  }

  @ParameterizedTest
  @ValueSource(ints = SEEDS)
  void replicasOfAShardAreInAsManyZonesAsThereAre(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      var end = end(GeneratedLayout.healthy(new Random(seed), 3));
      long zones = end.sites().stream().map(ReplicaPlacementCandidate::zone).distinct().count();
      for (var shard : end.shards()) {
        long of =
            shard.replicas().keySet().stream()
                .map(peer -> GeneratedLayout.site(end, peer).zone())
                .distinct()
                .count();
        assertThat(of)
            .as("zones of %s, seed %d", shard, seed)
            .isEqualTo(Math.min(zones, shard.replicas().size()));
      }
    }
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(ints = 2000)
  void invariantsHoldWithMoreSeeds(int seeds) {
    noStepCostsAGoodCopyThatIsNeeded(seeds);
    nothingIsLeftToDoWhenAllIsDone(seeds);
    peersHoldEquallyManyReplicasInTheEnd(seeds);
    replicasOfAShardAreInAsManyZonesAsThereAre(seeds);
  }

  @Test
  void bytesAreSpreadToo() {
    IntFunction<ShardPlacement> shard =
        number ->
            new ShardPlacement(
                new ReplicaId(new UUID(0, 1), new ShardId(number)),
                1,
                true,
                replicas(number < 4 ? ONE : TWO),
                (number < 4 ? 40L : 1L) << 30,
                0,
                false,
                Set.of());
    var layout =
        new ClusterLayout(sites(2), IntStream.range(0, 8).mapToObj(shard).toList(), Map.of());
    var large =
        end(layout).shards().stream()
            .filter(it -> it.bytes() > 1L << 32)
            .collect(Collectors.groupingBy(it -> it.replicas().firstKey(), Collectors.counting()));
    assertThat(large).containsEntry(ONE, 2L).containsEntry(TWO, 2L);
  }

  @Test
  void aLostReplicaIsReplacedBeforeItIsDropped() {
    var layout = layout(sites(3), 2, ReplicaHealth.COMPLETE, ReplicaHealth.LOST);
    assertThat(plan(layout, false))
        .extracting(step -> (Object) step.getClass())
        .containsExactly(Replicate.class, Drop.class);
    assertThat(plan(layout(sites(2), 2, ReplicaHealth.COMPLETE, ReplicaHealth.LOST), false))
        .isEmpty();
  }

  @Test
  void aPeerThatLeavesGivesItsReplicasAwayAndThenGoes() {
    var sites = new ArrayList<>(sites(3));
    sites.set(0, new ReplicaPlacementCandidate(ONE, "", true, false, false, true));
    assertThat(plan(layout(sites, 2, ReplicaHealth.COMPLETE, ReplicaHealth.COMPLETE), false))
        .satisfiesExactly(
            move ->
                assertThat(move).isInstanceOf(Move.class).hasFieldOrPropertyWithValue("to", THREE),
            remove -> assertThat(remove).isInstanceOf(Remove.class));
    assertThat(
            plan(
                layout(
                    sites,
                    3,
                    ReplicaHealth.COMPLETE,
                    ReplicaHealth.COMPLETE,
                    ReplicaHealth.COMPLETE),
                false))
        .as("as many as there can be are enough")
        .extracting(step -> (Object) step.getClass())
        .containsExactly(Drop.class, Remove.class);
  }

  @Test
  void aPeerThatLeavesKeepsItsReplicasUntilAnotherThatHasJustComeMayTakeThem() {
    var sites = new ArrayList<>(sites(3));
    sites.set(0, new ReplicaPlacementCandidate(ONE, "", true, false, false, true));
    sites.set(2, new ReplicaPlacementCandidate(THREE, "", true, false, true, false));
    assertThat(plan(layout(sites, 2, ReplicaHealth.COMPLETE, ReplicaHealth.COMPLETE), false))
        .isEmpty();
  }

  @Test
  void surplusReplicasAreDroppedOnlyOnRequest() {
    var layout = layout(sites(3), 1, ReplicaHealth.COMPLETE, ReplicaHealth.COMPLETE);
    assertThat(plan(layout, false)).singleElement().isInstanceOf(Drop.class);
    var kept =
        layout.shards().stream()
            .map(it ->
                new ShardPlacement(it.shard(), 1, false, it.replicas(), 0, 0, false, Set.of()))
            .toList();
    assertThat(plan(new ClusterLayout(layout.sites(), kept, Map.of()), false)).isEmpty();
  }

  @Test
  void nothingMovesForBalanceWhileAPeerIsAway() {
    var shards =
        IntStream.range(0, 6)
            .mapToObj(number ->
                new ShardPlacement(
                    new ReplicaId(new UUID(0, 1), new ShardId(number)),
                    1,
                    true,
                    replicas(ONE),
                    0,
                    0,
                    false,
                    Set.of()))
            .collect(Collectors.toCollection(ArrayList::new));
    assertThat(plan(new ClusterLayout(sites(3), shards, Map.of()), true)).hasSize(4);
    assertThat(plan(new ClusterLayout(sites(3), shards, Map.of()), false)).isEmpty();

    var away = new ArrayList<>(sites(3));
    away.set(2, new ReplicaPlacementCandidate(THREE, "", false, false, false, false));
    var behind = new TreeMap<>(replicas(ONE));
    behind.put(THREE, ReplicaHealth.BEHIND);
    shards.set(0, new ShardPlacement(SHARD, 2, true, behind, 0, 0, false, Set.of()));
    assertThat(plan(new ClusterLayout(away, shards, Map.of()), true)).isEmpty();
  }

  @Test
  void fewTransfersBeginAtATime() {
    var plan =
        plan(
            new ClusterLayout(
                sites(5),
                IntStream.range(0, 20)
                    .mapToObj(number ->
                        new ShardPlacement(
                            new ReplicaId(new UUID(0, 1), new ShardId(number)),
                            1,
                            true,
                            replicas(number % 2 == 0 ? ONE : TWO),
                            0,
                            0,
                            false,
                            Set.of()))
                    .toList(),
                Map.of()),
            true);
    assertThat(plan).hasSize(12);
    assertThat(throttle(List.of(), 3).next(plan)).as("one from each of two peers").hasSize(2);
    assertThat(throttle(List.of(), 1).next(plan)).hasSize(1);
    assertThat(throttle(List.of(new TransferThrottle.Link(SHARD, ONE, THREE)), 3).next(plan))
        .singleElement()
        .isInstanceOfSatisfying(Move.class, move -> assertThat(move.from()).isEqualTo(TWO));
  }

  @Test
  void aPeerGetsTwoReplicasAtATimeOnlyWhereTheyLack() {
    var toThree = throttle(List.of(new TransferThrottle.Link(SHARD, ONE, THREE)), 2);
    var lacking = new Replicate(SHARD, TWO, THREE, "");

    assertThat(toThree.next(List.of(lacking))).containsExactly(lacking);
    assertThat(toThree.next(List.of(new Move(SHARD, TWO, THREE, "")))).isEmpty();
    assertThat(toThree.next(List.of(new Replicate(SHARD, ONE, TWO, "")))).isEmpty();
  }

  @Test
  void smallShardsHaveLimitsOfTheirOwn() {
    var plan =
        IntStream.range(0, 20)
            .<BalanceStep>mapToObj(number ->
                new Move(new ReplicaId(new UUID(0, 1), new ShardId(number)), ONE, THREE, ""))
            .toList();
    var throttle =
        new TransferThrottle(List.of(), 2, 4, link -> link.shard().shard().value() % 10 >= 2);

    assertThat(throttle.next(plan))
        .containsExactly(plan.get(0), plan.get(2), plan.get(3), plan.get(4), plan.get(5));
  }

  private static TransferThrottle throttle(List<TransferThrottle.Link> running, int maxTransfers) {
    return new TransferThrottle(running, maxTransfers, 4, _ -> false);
  }

  private static List<BalanceStep> plan(ClusterLayout layout, boolean spreads) {
    return BalancePlanner.plan(layout, spreads, MAX_STEPS);
  }

  private static List<ReplicaPlacementCandidate> sites(int peers) {
    return IntStream.rangeClosed(1, peers)
        .mapToObj(
            peer -> new ReplicaPlacementCandidate(new PeerId(peer), "", true, true, false, false))
        .toList();
  }

  private static SortedMap<PeerId, ReplicaHealth> replicas(PeerId peer) {
    var replicas = new TreeMap<PeerId, ReplicaHealth>(ReplicaSet.BY_ID);
    replicas.put(peer, ReplicaHealth.COMPLETE);
    return replicas;
  }

  /** Builds a layout of one shard with replicas on the first peers. */
  private static ClusterLayout layout(
      List<ReplicaPlacementCandidate> sites, int wanted, ReplicaHealth... held) {
    var replicas = new TreeMap<PeerId, ReplicaHealth>(ReplicaSet.BY_ID);
    for (int i = 0; i < held.length; i++) {
      replicas.put(sites.get(i).peer(), held[i]);
    }
    return new ClusterLayout(
        sites,
        List.of(new ShardPlacement(SHARD, wanted, true, replicas, 0, 0, false, Set.of())),
        Map.of());
  }
}
