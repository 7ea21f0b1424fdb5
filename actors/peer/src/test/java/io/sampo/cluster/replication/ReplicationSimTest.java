package io.sampo.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates a replicated shard under faults, with fixed seeds. {@code ./dev sim replicas} runs
 * other seeds and prints traces.
 */
class ReplicationSimTest {

  private static final int MAX_SEARCHED = 3_000;

  private static SimulationCounts run(long seed, Set<SafetyMechanism> lacking) {
    try {
      return new ReplicationSimulation(seed, lacking, null).run();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  @Test
  void acknowledgedWritesSurvive() {
    runSeeds(1, 12);
  }

  @Test
  @Tag("long")
  void acknowledgedWritesSurviveWithMoreSeeds() {
    var all = runSeeds(13, 288);
    assertThat(all.restores()).isGreaterThan(40);
    assertThat(all.rollbacks()).isGreaterThan(40);
  }

  /** In this seed, a write runs on a replica that was just dropped, and is retried twice. */
  @Test
  void aRetryFindsItsFirstAttemptOnADroppedReplica() {
    assertThat(run(6659, Set.of()).acknowledged()).isPositive();
  }

  /** In these seeds, a Dead replica stamps a write below one that was acknowledged without it. */
  @ParameterizedTest
  @ValueSource(longs = {3620, 5962})
  void aRetryDoesNotAcknowledgeAnAttemptOfADeadReplica(long seed) {
    assertThat(run(seed, Set.of()).acknowledged()).isPositive();
  }

  /** In these seeds, a replica misses a write on which a later condition depends. */
  @ParameterizedTest
  @ValueSource(longs = {3706, 4513})
  void aConditionHoldsOnlyWithTheWritesThatItHasSeen(long seed) {
    assertThat(run(seed, Set.of()).acknowledged()).isPositive();
  }

  /** In this seed, the only in-sync replica must revert a condition before the other recovers. */
  @Test
  void aMinimumOfInSyncReplicasDoesNotBlockARecovery() {
    assertThat(run(2960, Set.of()).acknowledged()).isPositive();
  }

  /** In this seed, a volume is rolled back after it has logged a write, but before the response. */
  @Test
  void aRolledBackReplicaRegainsAWriteThatItHadConfirmed() {
    assertThat(run(19359, Set.of()).acknowledged()).isPositive();
  }

  private static SimulationCounts runSeeds(long first, long count) {
    var all = SimulationCounts.NONE;
    for (long seed = first; seed < first + count; seed++) {
      all = all.plus(run(seed, Set.of()));
    }

    assertThat(all.faults()).isGreaterThan(3 * count);
    assertThat(all.transfers()).isGreaterThan(2 * count);
    assertThat(all.acknowledged()).isGreaterThan(100 * count);
    assertThat(all.reads()).isGreaterThan(50 * count);
    assertThat(all.repetitions()).isGreaterThan(10 * count);
    assertThat(all.contests()).isGreaterThan(count);
    return all;
  }

  /**
   * Shows that the simulation detects each disabled safety mechanism. The search starts at a seed
   * known to fail, and tries later seeds because protocol changes alter the schedule.
   */
  @ParameterizedTest
  @CsvSource({
    "CAUGHT_UP_CHECK, 8, ReadsSeeAcked",
    "STALL, 1, ReadsSeeAcked",
    "LAST_COPY, 1, LastCopyStays",
    "FENCING, 15, Linearizable",
    "RECEIPTS, 2, RunsOnce",
    "HANDOVER, 2, NoLateStart",
  })
  void withoutOneOfTheseGuardsTheProtocolFails(
      SafetyMechanism guard, long first, String invariant) {
    var seed =
        LongStream.range(first, first + MAX_SEARCHED)
            .filter(tried -> breaks(invariant, tried, guard))
            .findFirst();

    assertThat(seed).as("a seed that breaks %s without %s", invariant, guard).isPresent();
    run(seed.orElseThrow(), Set.of());
  }

  /** Few seeds fail without these mechanisms, so the search takes long after a protocol change. */
  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "LACKING, 1392, ReadsSeeAcked",
    "KNOWN, 139, ActiveIsComplete",
  })
  void withoutOneOfTheseGuardsARareRunFails(SafetyMechanism guard, long first, String invariant) {
    withoutOneOfTheseGuardsTheProtocolFails(guard, first, invariant);
  }

  private static boolean breaks(String invariant, long seed, SafetyMechanism lacking) {
    var failure = catchThrowable(() -> run(seed, Set.of(lacking)));
    return failure != null && failure.toString().contains(invariant);
  }
}
