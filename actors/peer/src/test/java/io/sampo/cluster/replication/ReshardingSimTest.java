package io.sampo.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.storage.model.PeerId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Simulates resharding under faults, with fixed seeds. {@code ./dev sim resharding} runs other
 * seeds.
 */
class ReshardingSimTest {

  private static final long SECOND = 1_000_000_000;

  private static SimulationCounts run(long seed, Set<SafetyMechanism> lacking) {
    try {
      return new ReshardingSimulation(seed, lacking, null).run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  @Test
  void eachPointIsFoundOnceInEveryStage() {
    runSeeds(1, 6);
  }

  @Test
  @Tag("long")
  void eachPointIsFoundOnceWithMoreSeeds() {
    runSeeds(7, 194);
  }

  /**
   * In this seed, the next leader learns only by its claim that a transfer replaces the last one.
   */
  @Test
  void aNewLeaderCollectsTheWritesOfAReplacedOne() {
    assertThat(run(5359, Set.of()).acknowledged()).isPositive();
  }

  /** In this seed, a delete by filter is routed before a resharding and runs after a migration. */
  @Test
  void aFilterDoesNotMatchMigratedCopies() {
    assertThat(run(7933, Set.of()).acknowledged()).isPositive();
  }

  /** In this seed, a dropped replica hands over a moved point after the source has been cleaned. */
  @Test
  void aDroppedReplicaDoesNotBringBackAMovedPoint() {
    assertThat(run(10621, Set.of()).acknowledged()).isPositive();
  }

  /** In this seed, a leader is paused while it reads receipts, and its retry responds first. */
  @Test
  void aPausedAttemptKeepsTheTimestampOfItsStart() {
    assertThat(run(3709, Set.of()).acknowledged()).isPositive();
  }

  private static void runSeeds(long first, long count) {
    var all = SimulationCounts.NONE;
    for (long seed = first; seed < first + count; seed++) {
      all = all.plus(run(seed, Set.of()));
    }
    assertThat(all.faults()).isGreaterThan(3 * count);
    assertThat(all.reshardings()).isGreaterThan(2 * count);
    assertThat(all.acknowledged()).isGreaterThan(100 * count);
    assertThat(all.reads()).isGreaterThan(50 * count);
    assertThat(all.repetitions()).isGreaterThan(10 * count);
    assertThat(all.contests()).isGreaterThan(count);
  }

  /**
   * The cutover must finish within the four seconds that writes may wait, regardless of the number
   * of shards.
   */
  @Test
  void manyShardsHandTheirPointsOverInTime() {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, Set.of(), null);
    var operators = new SimulatedShardClients(cluster, random);
    var consensus = cluster.consensus();
    var peers = cluster.peers().stream().map(SimulatedPeer::id).toList();
    ReplicationSimulation.begin(cluster, 3, 1);

    for (int shards : new int[] {39, 40, 2}) {
      int from = consensus.collection().shards().size();
      var resize =
          new CatalogCommand.StartResharding.Resize(
              from, shards, Collections.nCopies(Math.max(0, shards - from - 1), peers));
      operators.ask(
          new CatalogCommand.StartResharding(
              consensus.collection().uuid(),
              new UUID(0, shards),
              shards > from,
              null,
              peers,
              resize,
              true));
      cluster.pass(2 * SECOND);
      for (int second = 0; second < 60 && consensus.collection().resharding() != null; second++) {
        cluster.pass(SECOND);
      }
      assertThat(consensus.collection().resharding()).isNull();
      assertThat(consensus.collection().shards()).hasSize(shards);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"REREAD", "WAKING"})
  void aPeerThatHasMissedAReshardingFindsAllPoints(SafetyMechanism guard) {
    assertThat(readsAfterAbsence(Set.of())).isOne();
    assertThatThrownBy(() -> readsAfterAbsence(Set.of(guard)))
        .hasMessageContaining("ReshardKeepsAll");
  }

  private static int readsAfterAbsence(Set<SafetyMechanism> lacking) {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, lacking, null);
    var operators = new SimulatedShardClients(cluster, random);
    var history = new PointHistory(cluster);
    var clients = new CollectionClients(cluster, operators, history, random);
    var away = cluster.peers().getLast();
    ReplicationSimulation.begin(cluster, 1, 1);
    clients.fill();
    cluster.pass(SECOND);

    away.crash();
    cluster.pass(5 * SECOND);
    operators.ask(
        new CatalogCommand.StartResharding(
            cluster.consensus().collection().uuid(),
            new UUID(0, 1),
            true,
            null,
            List.of(new PeerId(2)),
            null,
            true));
    cluster.pass(5 * SECOND + SECOND / 100); // metadata is delivered every 100 ms
    away.start();
    clients.readAt(away);
    cluster.pass(2 * SECOND);
    return history.reads();
  }
}
