package io.sampo.shard.replication;

import static io.sampo.shard.replication.ReplicaReadinessRule.STARTUP_TIMEOUT;
import static io.sampo.shard.replication.ReplicaReadinessRule.UNREACHABLE_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ReplicaReadinessRule.CatchUpResponse;
import io.sampo.shard.replication.ReplicaReadinessRule.Connectivity;
import io.sampo.shard.replication.ReplicaReadinessRule.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaReadinessRuleTest {
  private static final Duration LONG = STARTUP_TIMEOUT.multipliedBy(2);

  private static Verdict decide(Duration waited, CatchUpResponse... said) {
    return ReplicaReadinessRule.decide(
        List.of(said), false, Connectivity.FOLLOWS_LOG, true, waited);
  }

  @Test
  void aReplicaThatIsCaughtUpServes() {
    assertThat(decide(Duration.ZERO, CatchUpResponse.CAUGHT_UP, CatchUpResponse.CAUGHT_UP))
        .isEqualTo(Verdict.SERVE);
  }

  @Test
  void anOutOfSyncReplicaNeverBlocksOthersFromServing() {
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.OUT_OF_SYNC),
                false,
                Connectivity.MAJORITY,
                true,
                Duration.ZERO))
        .isEqualTo(Verdict.SERVE);
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.CAUGHT_UP),
                false,
                Connectivity.MAJORITY,
                true,
                Duration.ZERO))
        .isEqualTo(Verdict.ASK_AGAIN);
  }

  /** The peer was down while its shard moved, and knows only the previous replica holders. */
  @Test
  void aReplicaWithPossiblyStalePlacementWaitsForCurrentMetadata() {
    var almost = UNREACHABLE_TIMEOUT.minusNanos(1);

    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.CAUGHT_UP), false, Connectivity.FOLLOWS_LOG, false, almost))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.CAUGHT_UP),
                false,
                Connectivity.FOLLOWS_LOG,
                false,
                UNREACHABLE_TIMEOUT))
        .isEqualTo(Verdict.SERVE);
  }

  @Test
  void theOnlyReplicaAlsoWaitsForCurrentMetadata() {
    assertThat(decide(Duration.ZERO)).isEqualTo(Verdict.SERVE);
  }

  @Test
  void theOnlySurvivorServesAfterAWhile() {
    var almost = UNREACHABLE_TIMEOUT.minusNanos(1);

    assertThat(decide(almost, CatchUpResponse.UNREACHABLE, CatchUpResponse.UNREACHABLE))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(decide(almost, CatchUpResponse.CAUGHT_UP, CatchUpResponse.UNREACHABLE))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(
            decide(UNREACHABLE_TIMEOUT, CatchUpResponse.UNREACHABLE, CatchUpResponse.UNREACHABLE))
        .isEqualTo(Verdict.SERVE);
  }

  @Test
  void aPeerThatIsStartingIsWaitedForLonger() {
    assertThat(decide(UNREACHABLE_TIMEOUT, CatchUpResponse.NOT_OPEN)).isEqualTo(Verdict.ASK_AGAIN);
    assertThat(decide(STARTUP_TIMEOUT, CatchUpResponse.NOT_OPEN)).isEqualTo(Verdict.SERVE);
  }

  @ParameterizedTest
  @EnumSource(
      value = CatchUpResponse.class,
      names = {"NEEDS_RECOVERY", "LOG_FAILED", "WAL_TRUNCATED"})
  void howeverLongItTakesOneThatLacksSomethingDoesNotServe(CatchUpResponse said) {
    assertThat(decide(LONG, CatchUpResponse.CAUGHT_UP, said)).isNotEqualTo(Verdict.SERVE);
  }

  @Test
  void whatIsNotInTheOthersLogsComesByATransfer() {
    assertThat(decide(Duration.ZERO, CatchUpResponse.WAL_TRUNCATED, CatchUpResponse.LOG_FAILED))
        .isEqualTo(Verdict.GIVE_UP);
  }

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void onlyAReplicaBelievedInSyncIsMarkedDeadForMissingWrites(ReplicaState own) {
    var takenForComplete =
        switch (own) {
          case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN, LISTENER, INITIALIZING -> true;
          case DEAD, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, ACTIVE_READ -> false;
        };
    assertThat(ReplicaReadinessRule.mayMarkDead(own)).isEqualTo(takenForComplete);
  }

  @Test
  void aFullDiskIsAskedForMoreLessOften() {
    assertThat(decide(Duration.ZERO, CatchUpResponse.LOG_FAILED, CatchUpResponse.NOT_OPEN))
        .isEqualTo(Verdict.ASK_AGAIN_LATER);
  }

  @Test
  void whatWasSaidBeforeANewDoubtIsOfNoUse() {
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.CAUGHT_UP), true, Connectivity.FOLLOWS_LOG, true, LONG))
        .isEqualTo(Verdict.ASK_AGAIN);
  }

  @ParameterizedTest
  @EnumSource(
      value = Connectivity.class,
      names = {"MAJORITY", "NO_QUORUM"})
  void aPeerThatReceivesNoCommitsMayAlreadyBeMarkedDead(Connectivity hearing) {
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.CAUGHT_UP), false, hearing, true, LONG))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.UNREACHABLE), false, hearing, true, LONG))
        .isEqualTo(Verdict.SERVE);
  }

  /** With a full disk, a peer can take seconds to resume following the Raft log. */
  @Test
  void aPeerWithQuorumButStaleMetadataWaitsLongerForASilentReplica() {
    var almost = STARTUP_TIMEOUT.minusNanos(1);

    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.UNREACHABLE), false, Connectivity.MAJORITY, true, almost))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(
            ReplicaReadinessRule.decide(
                List.of(CatchUpResponse.UNREACHABLE), false, Connectivity.NO_QUORUM, true, almost))
        .isEqualTo(Verdict.SERVE);
  }
}
