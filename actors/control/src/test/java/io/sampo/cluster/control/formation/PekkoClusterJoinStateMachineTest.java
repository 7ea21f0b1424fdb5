package io.sampo.cluster.control.formation;

import static io.sampo.cluster.raft.FakeGroup.following;
import static io.sampo.cluster.raft.FakeGroup.leading;
import static io.sampo.cluster.raft.FakeGroup.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.formation.PekkoClusterJoinStateMachine.Action;
import io.sampo.cluster.control.formation.PekkoClusterJoinStateMachine.Observation;
import io.sampo.cluster.control.formation.PekkoClusterJoinStateMachine.Stage;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.shard.model.PeerHealth;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests each row of the decision table for forming or joining the control cluster. */
class PekkoClusterJoinStateMachineTest {
  private static final MemberId A = member(1);
  private static final MemberId B = member(2);
  private static final MemberId C = member(3);
  private static final RaftMemberStatus A_LEADS = leading(A, B, C);
  private static final RaftMemberStatus B_LEADS = following(A, Optional.of(B), B, C);
  private static final RaftMemberStatus NOBODY_LEADS = following(A, Optional.empty(), B, C);

  private final Map<MemberId, Heartbeat> heartbeats = new TreeMap<>();
  private int failedJoins;
  private Duration apart = Duration.ZERO;
  private Duration startup = Duration.ofMillis(500);

  private void isIn(MemberId member, long formation, boolean up) {
    heartbeats.put(
        member,
        new Heartbeat(
            member,
            0,
            0,
            true,
            0,
            Optional.of(new Heartbeat.Control("pekko://x", 1, formation, up)),
            PeerHealth.Report.NORMAL));
  }

  private Action decide(
      RaftMemberStatus raft, long formation, Stage stage, long joined, int seconds) {
    return decide(raft, formation, stage, joined, Optional.empty(), seconds);
  }

  private Action decide(
      RaftMemberStatus raft,
      long formation,
      Stage stage,
      long joined,
      Optional<MemberId> joinedAt,
      int seconds) {
    return PekkoClusterJoinStateMachine.decide(
        new Observation(
            raft,
            formation,
            stage,
            joined,
            joinedAt,
            Duration.ofSeconds(seconds),
            apart,
            startup,
            failedJoins,
            heartbeats));
  }

  private Action outside(RaftMemberStatus raft, long formation) {
    return decide(raft, formation, Stage.OUTSIDE, 0, 0);
  }

  @Test
  void aLeaderOutsideFormsTheNextNumber() {
    assertThat(outside(A_LEADS, 0)).isEqualTo(new Action.Form(1));
    assertThat(outside(A_LEADS, 7)).isEqualTo(new Action.Form(8));
  }

  @Test
  void aLeaderOutsideHandsOverToTheFirstVoterThatIsIn() {
    isIn(C, 7, true);
    assertThat(outside(A_LEADS, 7)).isEqualTo(new Action.HandOver(C));
    isIn(B, 7, true);
    assertThat(outside(A_LEADS, 7)).isEqualTo(new Action.HandOver(B));
  }

  @Test
  void aVoterOfAnotherFormationOrOnTheWayIsNotIn() {
    isIn(B, 6, true);
    isIn(C, 7, false);
    isIn(A, 7, true); // the peer's own heartbeat is ignored
    assertThat(outside(A_LEADS, 7)).isEqualTo(new Action.Form(8));
  }

  @Test
  void aLearnerThatIsInDoesNotGetTheLead() {
    isIn(C, 7, true);
    var learning =
        new RaftMemberStatus(
            A,
            RaftMemberStatus.Role.LEADER,
            1,
            Optional.of(A),
            Set.of(A, B, C),
            Set.of(A, B),
            1,
            1,
            1,
            Map.of(),
            Set.of(),
            new RaftMemberStatus.Condition.Working(),
            0);

    assertThat(outside(learning, 7)).isEqualTo(new Action.Form(8));
  }

  @Test
  void aFollowerJoinsThroughTheLeader() {
    isIn(B, 7, true);
    assertThat(outside(B_LEADS, 7)).isEqualTo(new Action.Join(7, B));
  }

  @Test
  void aFollowerWaitsForALeaderThatIsNotInTheLatestFormation() {
    isIn(C, 7, true); // in the control cluster, but not the leader
    assertThat(outside(B_LEADS, 7)).isInstanceOf(Action.Wait.class);
    isIn(B, 6, true);
    assertThat(outside(B_LEADS, 7)).isInstanceOf(Action.Wait.class);
    isIn(B, 7, false);
    assertThat(outside(B_LEADS, 7)).isInstanceOf(Action.Wait.class);
    isIn(B, 0, true);
    assertThat(outside(B_LEADS, 0)).isInstanceOf(Action.Wait.class);
  }

  @Test
  void nobodyMovesWithoutALeader() {
    isIn(B, 7, true);
    assertThat(outside(NOBODY_LEADS, 7)).isInstanceOf(Action.Wait.class);
  }

  @Test
  void nobodyMovesWhereConsensusDoesNotRun() {
    for (var condition :
        new RaftMemberStatus.Condition[] {
          new RaftMemberStatus.Condition.Stopped(),
          new RaftMemberStatus.Condition.Failed("disk", false)
        }) {
      var broken =
          new RaftMemberStatus(
              A,
              RaftMemberStatus.Role.LEADER,
              1,
              Optional.of(A),
              Set.of(A),
              Set.of(A),
              1,
              1,
              1,
              Map.of(),
              Set.of(),
              condition,
              0);
      assertThat(outside(broken, 7)).isInstanceOf(Action.Wait.class);
    }
  }

  @Test
  void aMemberThatStaysApartFromTheLeaderStartsAnew() {
    isIn(B, 7, true);
    apart = Duration.ofSeconds(9);
    assertThat(decide(B_LEADS, 7, Stage.UP, 7, 60)).isInstanceOf(Action.Wait.class);

    apart = Duration.ofSeconds(11);
    assertThat(decide(B_LEADS, 7, Stage.UP, 7, 60)).isInstanceOf(Action.Recycle.class);
  }

  @Test
  void aMemberOfTheLatestFormationStays() {
    assertThat(decide(A_LEADS, 7, Stage.UP, 7, 0)).isInstanceOf(Action.Wait.class);
    assertThat(decide(NOBODY_LEADS, 7, Stage.UP, 7, 9000)).isInstanceOf(Action.Wait.class);
  }

  @Test
  void aMemberThatIsAheadOfItsCopyOfTheLogStays() {
    assertThat(decide(A_LEADS, 7, Stage.UP, 8, 0)).isInstanceOf(Action.Wait.class);
    assertThat(decide(A_LEADS, 7, Stage.JOINING, 8, 0)).isInstanceOf(Action.Wait.class);
  }

  @Test
  void aMemberOfAFormerFormationBeginsAnew() {
    assertThat(decide(A_LEADS, 8, Stage.UP, 7, 0)).isInstanceOf(Action.Recycle.class);
    assertThat(decide(NOBODY_LEADS, 8, Stage.JOINING, 7, 0)).isInstanceOf(Action.Recycle.class);
  }

  @Test
  void aJoinRestartsAtOnceIfItsSeedFallsSilent() {
    isIn(B, 7, true);
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, Optional.of(B), 1))
        .isInstanceOf(Action.Wait.class);
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, Optional.of(C), 1))
        .isInstanceOf(Action.Recycle.class);
  }

  @Test
  void doublesJoinTimeoutUpToLimit() {
    failedJoins = 1;
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, 16)).isInstanceOf(Action.Wait.class);
    failedJoins = 100;
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, 65)).isInstanceOf(Action.Recycle.class);
  }

  @Test
  void joiningTakesItsTimeAndNotForEver() {
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, 8)).isInstanceOf(Action.Wait.class);
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, 9)).isInstanceOf(Action.Recycle.class);
  }

  @Test
  void aPeerThatStartsSlowlyGetsMoreTimeToJoinButNotForEver() {
    startup = Duration.ofSeconds(5);
    apart = Duration.ofSeconds(30);
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, 30)).isInstanceOf(Action.Wait.class);
    assertThat(decide(B_LEADS, 7, Stage.UP, 7, 30)).isInstanceOf(Action.Wait.class);
    startup = Duration.ofMinutes(5);
    assertThat(decide(B_LEADS, 7, Stage.JOINING, 7, 65)).isInstanceOf(Action.Recycle.class);
  }

  @Test
  void aDownedMemberAlwaysRestarts() {
    for (var raft : new RaftMemberStatus[] {A_LEADS, B_LEADS, NOBODY_LEADS}) {
      assertThat(decide(raft, 7, Stage.GONE, 7, 0)).isInstanceOf(Action.Recycle.class);
    }
  }

  private Observation seen(RaftMemberStatus raft, Stage stage, long joined) {
    return new Observation(
        raft, 7, stage, joined, Optional.empty(), Duration.ZERO, apart, startup, 0, heartbeats);
  }

  private Optional<MemberId> entrance(RaftMemberStatus raft) {
    return PekkoClusterJoinStateMachine.relayPeer(seen(raft, Stage.JOINING, 7));
  }

  @Test
  void onlyAMemberOfTheLatestFormationIsIn() {
    assertThat(PekkoClusterJoinStateMachine.isIn(seen(B_LEADS, Stage.UP, 7))).isTrue();
    assertThat(PekkoClusterJoinStateMachine.isIn(seen(B_LEADS, Stage.UP, 6))).isFalse();
    for (var stage : Set.of(Stage.OUTSIDE, Stage.JOINING, Stage.GONE)) {
      assertThat(PekkoClusterJoinStateMachine.isIn(seen(B_LEADS, stage, 7))).isFalse();
    }
  }

  @Test
  void theCoordinatorIsReachedThroughTheLeader() {
    isIn(A, 7, true); // the peer's own heartbeat is ignored
    isIn(B, 7, true);
    isIn(C, 7, true);
    assertThat(entrance(B_LEADS)).contains(B);
  }

  @Test
  void theCoordinatorIsOtherwiseReachedThroughAnyMember() {
    isIn(B, 6, true);
    isIn(C, 7, true);
    assertThat(entrance(B_LEADS)).contains(C);
    assertThat(entrance(NOBODY_LEADS)).contains(C);
    assertThat(entrance(A_LEADS)).contains(C);
    isIn(C, 7, false);
    assertThat(entrance(B_LEADS)).isEmpty();
  }

  @Test
  void aLearnerOfALargeClusterLeavesAndDoesNotJoinAgain() {
    isIn(B, 7, true);

    assertThat(PekkoClusterJoinStateMachine.stayOutside(seen(B_LEADS, Stage.UP, 7)))
        .isEqualTo(new Action.Leave());
    assertThat(PekkoClusterJoinStateMachine.stayOutside(seen(B_LEADS, Stage.OUTSIDE, 0)))
        .isInstanceOf(Action.Wait.class);
  }
}
