package io.sampo.cluster.balance.core;

import static io.sampo.cluster.balance.core.GeneratedLayout.good;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.balance.core.Step.Drop;
import io.sampo.cluster.balance.core.Step.Move;
import io.sampo.cluster.balance.core.Step.Remove;
import io.sampo.cluster.balance.core.Step.Replicate;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlannerTest {
  private static final int SEEDS = 2000;
  private static final int MOST_STEPS = 500;
  private static final PeerId ONE = new PeerId(1);
  private static final PeerId TWO = new PeerId(2);
  private static final PeerId THREE = new PeerId(3);
  private static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(0));

  @Test
  void noStepCostsAGoodCopyThatIsNeeded() {
    for (int seed = 0; seed < SEEDS; seed++) {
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
  private static long placesFor(Layout layout, Placed shard) {
    return layout.sites().stream()
        .filter(site -> !site.leaves())
        .filter(
            site -> {
              var held = shard.replicas().get(site.peer());
              return held == null ? site.takes() : held != Held.LOST;
            })
        .count();
  }

  private static long listening(Placed shard) {
    return shard.replicas().containsValue(Held.LISTENING) && shard.wanted() > 1 ? 1 : 0;
  }

  @Test
  void nothingIsLeftToDoWhenAllIsDone() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var layout = GeneratedLayout.troubled(new Random(seed), 1 + seed % 3);
      var plan = plan(layout, true);
      assertThat(plan).as("seed %d", seed).hasSizeLessThan(MOST_STEPS);
      for (var step : plan) {
        layout = GeneratedLayout.after(layout, step);
      }
      assertThat(plan(layout, true)).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void peersHoldEquallyManyReplicasInTheEnd() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var end = end(GeneratedLayout.healthy(new Random(seed), 1));
      var counts = counts(end);
      assertThat(counts.getMax() - counts.getMin()).as("%s, seed %d", counts, seed).isLessThan(2);
    }
  }

  private static Layout end(Layout begin) {
    var layout = begin;
    for (var step : plan(begin, true)) {
      layout = GeneratedLayout.after(layout, step);
    }
    return layout;
  }

  private static IntSummaryStatistics counts(Layout layout) {
    return layout.sites().stream()
        .mapToInt(
            site ->
                (int)
                    layout.shards().stream()
                        .filter(shard -> shard.replicas().containsKey(site.peer()))
                        .count())
        .summaryStatistics();
  }

  @Test
  void replicasOfAShardAreInAsManyZonesAsThereAre() {
    for (int seed = 0; seed < SEEDS; seed++) {
      var end = end(GeneratedLayout.healthy(new Random(seed), 3));
      long zones = end.sites().stream().map(Site::zone).distinct().count();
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

  @Test
  void bytesAreSpreadToo() {
    IntFunction<Placed> shard =
        number ->
            new Placed(
                new ReplicaId(new UUID(0, 1), new ShardId(number)),
                1,
                true,
                replicas(number < 4 ? ONE : TWO),
                (number < 4 ? 40L : 1L) << 30,
                0,
                false);
    var layout = new Layout(sites(2), IntStream.range(0, 8).mapToObj(shard).toList());
    var large =
        end(layout).shards().stream()
            .filter(it -> it.bytes() > 1L << 32)
            .collect(Collectors.groupingBy(it -> it.replicas().firstKey(), Collectors.counting()));
    assertThat(large).containsEntry(ONE, 2L).containsEntry(TWO, 2L);
  }

  @Test
  void aLostReplicaIsMadeAnewBeforeItGoes() {
    var layout = layout(sites(3), 2, Held.COMPLETE, Held.LOST);
    assertThat(plan(layout, false))
        .extracting(step -> (Object) step.getClass())
        .containsExactly(Replicate.class, Drop.class);
    assertThat(plan(layout(sites(2), 2, Held.COMPLETE, Held.LOST), false)).isEmpty();
  }

  @Test
  void aPeerThatLeavesGivesItsReplicasAwayAndThenGoes() {
    var sites = new ArrayList<>(sites(3));
    sites.set(0, new Site(ONE, "", true, false, false, true));
    assertThat(plan(layout(sites, 2, Held.COMPLETE, Held.COMPLETE), false))
        .satisfiesExactly(
            move ->
                assertThat(move).isInstanceOf(Move.class).hasFieldOrPropertyWithValue("to", THREE),
            remove -> assertThat(remove).isInstanceOf(Remove.class));
    assertThat(plan(layout(sites, 3, Held.COMPLETE, Held.COMPLETE, Held.COMPLETE), false))
        .as("as many as there can be are enough")
        .extracting(step -> (Object) step.getClass())
        .containsExactly(Drop.class, Remove.class);
  }

  @Test
  void aPeerThatLeavesKeepsItsReplicasUntilAnotherThatHasJustComeMayTakeThem() {
    var sites = new ArrayList<>(sites(3));
    sites.set(0, new Site(ONE, "", true, false, false, true));
    sites.set(2, new Site(THREE, "", true, false, true, false));
    assertThat(plan(layout(sites, 2, Held.COMPLETE, Held.COMPLETE), false)).isEmpty();
  }

  @Test
  void whatIsTooMuchGoesOnlyWhereThatIsWanted() {
    var layout = layout(sites(3), 1, Held.COMPLETE, Held.COMPLETE);
    assertThat(plan(layout, false)).singleElement().isInstanceOf(Drop.class);
    var kept =
        layout.shards().stream()
            .map(it -> new Placed(it.shard(), 1, false, it.replicas(), 0, 0, false))
            .toList();
    assertThat(plan(new Layout(layout.sites(), kept), false)).isEmpty();
  }

  @Test
  void nothingMovesForBalanceWhileAPeerIsAway() {
    var shards =
        IntStream.range(0, 6)
            .mapToObj(
                number ->
                    new Placed(
                        new ReplicaId(new UUID(0, 1), new ShardId(number)),
                        1,
                        true,
                        replicas(ONE),
                        0,
                        0,
                        false))
            .collect(Collectors.toCollection(ArrayList::new));
    assertThat(plan(new Layout(sites(3), shards), true)).hasSize(4);
    assertThat(plan(new Layout(sites(3), shards), false)).isEmpty();

    var away = new ArrayList<>(sites(3));
    away.set(2, new Site(THREE, "", false, false, false, false));
    var behind = new TreeMap<>(replicas(ONE));
    behind.put(THREE, Held.BEHIND);
    shards.set(0, new Placed(SHARD, 2, true, behind, 0, 0, false));
    assertThat(plan(new Layout(away, shards), true)).isEmpty();
  }

  @Test
  void fewTransfersBeginAtATime() {
    var plan =
        plan(
            new Layout(
                sites(5),
                IntStream.range(0, 20)
                    .mapToObj(
                        number ->
                            new Placed(
                                new ReplicaId(new UUID(0, 1), new ShardId(number)),
                                1,
                                true,
                                replicas(number % 2 == 0 ? ONE : TWO),
                                0,
                                0,
                                false))
                    .toList()),
            true);
    assertThat(plan).hasSize(12);
    assertThat(new Pace(List.of(), 3).next(plan)).as("one from each of two peers").hasSize(2);
    assertThat(new Pace(List.of(), 1).next(plan)).hasSize(1);
    assertThat(new Pace(List.of(new Pace.Link(ONE, THREE)), 3).next(plan))
        .singleElement()
        .isInstanceOfSatisfying(Move.class, move -> assertThat(move.from()).isEqualTo(TWO));
  }

  @Test
  void aPeerGetsTwoReplicasAtATimeOnlyWhereTheyLack() {
    var toThree = new Pace(List.of(new Pace.Link(ONE, THREE)), 2);
    var lacking = new Replicate(SHARD, TWO, THREE, "");

    assertThat(toThree.next(List.of(lacking))).containsExactly(lacking);
    assertThat(toThree.next(List.of(new Move(SHARD, TWO, THREE, "")))).isEmpty();
    assertThat(toThree.next(List.of(new Replicate(SHARD, ONE, TWO, "")))).isEmpty();
  }

  private static List<Step> plan(Layout layout, boolean spreads) {
    return Planner.plan(layout, spreads, MOST_STEPS);
  }

  private static List<Site> sites(int peers) {
    return IntStream.rangeClosed(1, peers)
        .mapToObj(peer -> new Site(new PeerId(peer), "", true, true, false, false))
        .toList();
  }

  private static SortedMap<PeerId, Held> replicas(PeerId peer) {
    var replicas = new TreeMap<PeerId, Held>(ReplicaSet.BY_ID);
    replicas.put(peer, Held.COMPLETE);
    return replicas;
  }

  /** Builds a layout of one shard with replicas on the first peers. */
  private static Layout layout(List<Site> sites, int wanted, Held... held) {
    var replicas = new TreeMap<PeerId, Held>(ReplicaSet.BY_ID);
    for (int i = 0; i < held.length; i++) {
      replicas.put(sites.get(i).peer(), held[i]);
    }
    return new Layout(sites, List.of(new Placed(SHARD, wanted, true, replicas, 0, 0, false)));
  }
}
