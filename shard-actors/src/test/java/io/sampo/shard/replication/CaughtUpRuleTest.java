package io.sampo.shard.replication;

import static io.sampo.shard.replication.CaughtUpRule.LONGEST_SILENCE;
import static io.sampo.shard.replication.CaughtUpRule.LONGEST_WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.CaughtUpRule.Hearing;
import io.sampo.shard.replication.CaughtUpRule.Said;
import io.sampo.shard.replication.CaughtUpRule.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CaughtUpRuleTest {
  private static final Duration LONG = LONGEST_WAIT.multipliedBy(2);

  private static Verdict decide(Duration waited, Said... said) {
    return CaughtUpRule.decide(List.of(said), false, Hearing.AGREEMENTS, true, waited);
  }

  @Test
  void whoHasAllThatTheOthersHaveServes() {
    assertThat(decide(Duration.ZERO, Said.EVEN, Said.EVEN)).isEqualTo(Verdict.SERVE);
  }

  @Test
  void whoIsNotCompleteKeepsNobodyFromServingAlsoWhereNothingIsHeardOfAgreements() {
    assertThat(
            CaughtUpRule.decide(List.of(Said.ASIDE), false, Hearing.MAJORITY, true, Duration.ZERO))
        .isEqualTo(Verdict.SERVE);
    assertThat(
            CaughtUpRule.decide(List.of(Said.EVEN), false, Hearing.MAJORITY, true, Duration.ZERO))
        .isEqualTo(Verdict.ASK_AGAIN);
  }

  /** The peer was down while its shard moved, and knows only the previous replica holders. */
  @Test
  void whoMayNotKnowWhereTheReplicasAreWaitsUntilItDoes() {
    var almost = LONGEST_SILENCE.minusNanos(1);

    assertThat(CaughtUpRule.decide(List.of(Said.EVEN), false, Hearing.AGREEMENTS, false, almost))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(
            CaughtUpRule.decide(
                List.of(Said.EVEN), false, Hearing.AGREEMENTS, false, LONGEST_SILENCE))
        .isEqualTo(Verdict.SERVE);
  }

  @Test
  void soDoesTheOnlyReplica() {
    assertThat(decide(Duration.ZERO)).isEqualTo(Verdict.SERVE);
  }

  @Test
  void theOnlySurvivorServesAfterAWhile() {
    var almost = LONGEST_SILENCE.minusNanos(1);

    assertThat(decide(almost, Said.GONE, Said.GONE)).isEqualTo(Verdict.ASK_AGAIN);
    assertThat(decide(almost, Said.EVEN, Said.GONE)).isEqualTo(Verdict.ASK_AGAIN);
    assertThat(decide(LONGEST_SILENCE, Said.GONE, Said.GONE)).isEqualTo(Verdict.SERVE);
  }

  @Test
  void aPeerThatIsStartingIsWaitedForLonger() {
    assertThat(decide(LONGEST_SILENCE, Said.NOT_YET)).isEqualTo(Verdict.ASK_AGAIN);
    assertThat(decide(LONGEST_WAIT, Said.NOT_YET)).isEqualTo(Verdict.SERVE);
  }

  @ParameterizedTest
  @EnumSource(
      value = Said.class,
      names = {"NOT_YOU", "NOT_TAKEN", "TOO_FAR"})
  void howeverLongItTakesOneThatLacksSomethingDoesNotServe(Said said) {
    assertThat(decide(LONG, Said.EVEN, said)).isNotEqualTo(Verdict.SERVE);
  }

  @Test
  void whatIsNotInTheOthersLogsComesByATransfer() {
    assertThat(decide(Duration.ZERO, Said.TOO_FAR, Said.NOT_TAKEN)).isEqualTo(Verdict.GIVE_UP);
  }

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void onlyWhoIsTakenForCompleteIsDeclaredDeadForWhatItLacks(ReplicaState own) {
    var takenForComplete =
        switch (own) {
          case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN, LISTENER, INITIALIZING -> true;
          case DEAD, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, ACTIVE_READ -> false;
        };
    assertThat(CaughtUpRule.mayGiveUp(own)).isEqualTo(takenForComplete);
  }

  @Test
  void aFullDiskIsAskedForMoreLessOften() {
    assertThat(decide(Duration.ZERO, Said.NOT_TAKEN, Said.NOT_YET))
        .isEqualTo(Verdict.ASK_AGAIN_LATER);
  }

  @Test
  void whatWasSaidBeforeANewDoubtIsOfNoUse() {
    assertThat(CaughtUpRule.decide(List.of(Said.EVEN), true, Hearing.AGREEMENTS, true, LONG))
        .isEqualTo(Verdict.ASK_AGAIN);
  }

  @ParameterizedTest
  @EnumSource(
      value = Hearing.class,
      names = {"MAJORITY", "TOO_FEW"})
  void whoDoesNotHearWhatIsAgreedOnMayBeDeadToTheOthers(Hearing hearing) {
    assertThat(CaughtUpRule.decide(List.of(Said.EVEN), false, hearing, true, LONG))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(CaughtUpRule.decide(List.of(Said.GONE), false, hearing, true, LONG))
        .isEqualTo(Verdict.SERVE);
  }

  /** With a full disk, a peer can take seconds to resume following the Raft log. */
  @Test
  void whoHearsAMajorityAndNotWhatItAgreedOnWaitsLongerForASilentReplica() {
    var almost = LONGEST_WAIT.minusNanos(1);

    assertThat(CaughtUpRule.decide(List.of(Said.GONE), false, Hearing.MAJORITY, true, almost))
        .isEqualTo(Verdict.ASK_AGAIN);
    assertThat(CaughtUpRule.decide(List.of(Said.GONE), false, Hearing.TOO_FEW, true, almost))
        .isEqualTo(Verdict.SERVE);
  }
}
