package io.sampo.shard.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaCommand.Append;
import io.sampo.shard.model.ReplicaCommand.SetState;
import io.sampo.shard.model.ReplicaCommandResult;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaEvent.StateChanged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaStateMachineTest {
  private static final List<ReplicaState> STATES = List.of(ReplicaState.values());
  private static final VersionVector.Clock CLOCK = new VersionVector.Clock(new PeerId(1), 3);
  private static final UpdateOperation NOTHING = new UpdateOperation.DeletePoints(List.of());

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void takesUnforcedOperationsExactlyWhereItsStateAcceptsThem(ReplicaState state) {
    var decision = ReplicaStateMachine.decide(in(state), new Append(stamp(1), NOTHING, false));
    if (state.getsWrites()) {
      assertThat(decision).isInstanceOf(ReplicaCommandResult.Accepted.class);
    } else {
      assertThat(decision).isInstanceOf(ReplicaCommandResult.Rejected.class);
    }
  }

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void takesForcedOperationsInEveryState(ReplicaState state) {
    assertThat(ReplicaStateMachine.decide(in(state), new Append(stamp(1), NOTHING, true)))
        .isInstanceOf(ReplicaCommandResult.Accepted.class);
  }

  @Test
  void whatBeginsAfterAMergeIsLaterThanAllThatWasMerged() {
    var ahead = new Stamp(new PeerId(9), 1, 1, 5_000L << 16);
    var point =
        ReplicatedPoint.of(
            PointId.num(1), new PointWriteTimestamps(ahead, true, null, Map.of(), Map.of()));
    var merge = new UpdateOperation.MergePoints(List.of(point));
    var clock = new Clock(new PeerId(1), 1);
    var merged =
        ReplicaStateMachine.evolve(
            ReplicaFsmState.NEW,
            new OperationLogged(
                1, ReplicaStateMachine.stamp(ReplicaFsmState.NEW, clock, 7), merge));
    assertThat(ReplicaStateMachine.stamp(merged, clock, 8).isAfter(ahead)).isTrue();
  }

  @Test
  void ignoresAnOperationThatItHasAndTakesOneThatCameLate() {
    var once = take(in(ReplicaState.ACTIVE), stamp(7));
    assertThat(ReplicaStateMachine.decide(once, new Append(stamp(7), NOTHING, true)))
        .isInstanceOf(ReplicaCommandResult.Ignored.class);
    var both = take(once, stamp(6));
    assertThat(both.versionVector().has(stamp(6))).isTrue();
    assertThat(both.versionVector().has(stamp(5))).isFalse();
  }

  @Test
  void anOrderedOperationNeedsItsPredecessor() {
    var second =
        new ReplicaCommand.Append(
            stamp(2), NOTHING, ReplicaCommand.Admission.IN_ORDER, WriteTag.NONE);
    var active = in(ReplicaState.ACTIVE);

    assertThat(ReplicaStateMachine.decide(active, second))
        .isEqualTo(new ReplicaCommandResult.Rejected(ReplicaStateMachine.OUT_OF_ORDER));
    assertThat(ReplicaStateMachine.decide(take(active, stamp(1)), second))
        .isInstanceOf(ReplicaCommandResult.Accepted.class);
    assertThat(ReplicaStateMachine.decide(in(ReplicaState.PARTIAL), second))
        .as("its transfer delivers the predecessor")
        .isInstanceOf(ReplicaCommandResult.Accepted.class);
  }

  @Test
  void localOperationsAreInNoVersionVector() {
    var replica = in(ReplicaState.DEAD);
    var stamp = ReplicaStateMachine.localStamp(replica, CLOCK, 1000);
    var taken = take(replica, stamp);
    assertThat(taken.versionVector()).isEqualTo(VersionVector.NONE);
    assertThat(ReplicaStateMachine.decide(taken, new Append(stamp, NOTHING, true)))
        .isInstanceOf(ReplicaCommandResult.Accepted.class);
  }

  @Test
  void newStampsAreLaterThanAllThatWasSeenAlsoWhenTheClockIsSetBack() {
    var seen = take(in(ReplicaState.ACTIVE), new Stamp(new PeerId(2), 9, 4, 2000L << 16));
    var stamp = ReplicaStateMachine.stamp(seen, CLOCK, 1000);
    assertThat(stamp.hlt()).isEqualTo((2000L << 16) + 1);
    assertThat(stamp.tick()).isEqualTo(1);
    assertThat(ReplicaStateMachine.stamp(take(seen, stamp), CLOCK, 3000))
        .isEqualTo(new Stamp(new PeerId(1), 3, 2, 3000L << 16));
  }

  @Test
  void anEmptyReplicaMayGoOnWithTheNumbersOfOneThatWasRemoved() {
    var anew = ReplicaStateMachine.evolve(ReplicaFsmState.NEW, new ReplicaEvent.RestartedEmpty(41));
    assertThat(anew.lastOperation()).isEqualTo(41);
    assertThat(anew.versionVector()).isEqualTo(ReplicaFsmState.NEW.versionVector());
    assertThatThrownBy(() -> ReplicaStateMachine.evolve(anew, new ReplicaEvent.RestartedEmpty(42)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void whatIsAdoptedIsKnownAndNotCoveredByTheLog() {
    var other = VersionVector.NONE.with(stamp(3));
    var before = in(ReplicaState.PARTIAL);
    var adopt = ReplicaStateMachine.decide(before, new ReplicaCommand.Adopt(other, 77));
    var replica =
        ReplicaStateMachine.evolve(before, ((ReplicaCommandResult.Accepted) adopt).event());
    assertThat(replica.versionVector()).isEqualTo(other);
    assertThat(replica.latestHlt()).isEqualTo(77);
    assertThat(replica.coverage().from(VersionVector.NONE, 1)).isEqualTo(-1);
    assertThat(replica.coverage().from(other, 1)).isZero();
  }

  @Test
  void ignoresTheStateItHasAlready() {
    assertThat(ReplicaStateMachine.decide(in(ReplicaState.DEAD), new SetState(ReplicaState.DEAD)))
        .isInstanceOf(ReplicaCommandResult.Ignored.class);
  }

  @Test
  void skipsEventsThatItsKeptStateHasSeenAndRejectsGaps() {
    var twice = take(take(in(ReplicaState.ACTIVE), stamp(1)), stamp(2));
    assertThat(ReplicaStateMachine.evolve(twice, new OperationLogged(1, stamp(1), NOTHING)))
        .isEqualTo(twice);
    assertThatThrownBy(
            () -> ReplicaStateMachine.evolve(twice, new OperationLogged(9, stamp(9), NOTHING)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void rejectsAStateChangeFromAStateItIsNotIn() {
    var event = new StateChanged(1, ReplicaState.DEAD, ReplicaState.ACTIVE);
    assertThatThrownBy(() -> ReplicaStateMachine.evolve(in(ReplicaState.ACTIVE), event))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void randomWalksNumberEventsWithoutGapsAndNeverLowerAClock() {
    for (long seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      var replica = ReplicaFsmState.NEW;
      for (int step = 0; step < 50; step++) {
        var command =
            random.nextInt(4) == 0
                ? new SetState(STATES.get(random.nextInt(STATES.size())))
                : new Append(stamp(1 + random.nextInt(60)), NOTHING, random.nextBoolean());
        var before = replica;
        if (ReplicaStateMachine.decide(replica, command)
            instanceof ReplicaCommandResult.Accepted(var event)) {
          replica = ReplicaStateMachine.evolve(replica, event);
          assertThat(event.operation()).as("seed %d", seed).isEqualTo(before.lastOperation() + 1);
        }
        assertThat(replica.versionVector().covers(before.versionVector()))
            .as("seed %d", seed)
            .isTrue();
      }
    }
  }

  private static ReplicaFsmState take(ReplicaFsmState replica, Stamp stamp) {
    var decision = ReplicaStateMachine.decide(replica, new Append(stamp, NOTHING, true));
    ReplicaEvent event = ((ReplicaCommandResult.Accepted) decision).event();
    return ReplicaStateMachine.evolve(replica, event);
  }

  private static ReplicaFsmState in(ReplicaState state) {
    return new ReplicaFsmState(
        state, VersionVector.NONE, 0, 0, VersionToWalOffsetIndex.NONE, Receipts.NONE);
  }

  private static Stamp stamp(long tick) {
    return new Stamp(new PeerId(1), 0, tick, tick << 16);
  }
}
