package io.sampo.shard.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.storage.model.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class WriteTimestampAssignerTest {
  private Instant now = Instant.parse("2026-01-02T00:00:00Z");

  @Test
  void writersAreNumberedByTimeSoThatNoneIsReused() {
    var clock = clock(least -> least);
    clock.begin(ReplicaFsmState.NEW);
    int first = stamp(clock, ReplicaFsmState.NEW).clock();
    assertThat(first).isEqualTo(24 * 60 * 60 * 1000 / 256);
    now = now.plusMillis(256);
    clock.begin(ReplicaFsmState.NEW);
    assertThat(stamp(clock, ReplicaFsmState.NEW).clock()).isEqualTo(first + 1);
  }

  @Test
  void aWriterFollowsAllKnownOnesEvenIfTheClockWentBack() {
    now = Instant.EPOCH;
    var known = ReplicaFsmState.NEW.versionVector().with(new Stamp(ReplicaFixture.SELF, 41, 1, 1));
    var state = ReplicaFsmState.NEW.after(1, known, 1, ReplicaFsmState.NEW.coverage());
    var clock = clock(least -> least);
    clock.begin(state);
    assertThat(stamp(clock, state).clock()).isEqualTo(42);
  }

  @Test
  void twoStartsFromTheSameFilesDifferAlthoughTheirIdsAreAheadOfTheTime() {
    var ahead = new Stamp(ReplicaFixture.SELF, 1 << 29, 1, 1);
    var known = ReplicaFsmState.NEW.versionVector().with(ahead);
    var state = ReplicaFsmState.NEW.after(1, known, 1, ReplicaFsmState.NEW.coverage());
    var clock = clock(least -> least);
    clock.begin(state);
    int first = stamp(clock, state).clock();

    now = now.plusSeconds(60);
    clock.begin(state);

    assertThat(stamp(clock, state).clock()).isGreaterThan(ahead.clock()).isNotEqualTo(first);
  }

  @Test
  void theProcessMayGiveALargerNumber() {
    now = Instant.EPOCH;
    var clock = clock(_ -> 77);
    clock.begin(ReplicaFsmState.NEW);
    assertThat(stamp(clock, ReplicaFsmState.NEW).clock()).isEqualTo(77);
  }

  @Test
  void onlyLocallyOriginatedWritesAreCheckedAgainstTheStateAndTakeATick() {
    var clock = clock(least -> least);
    clock.begin(ReplicaFsmState.NEW);
    var fresh = take(clock, ReplicaFixture.upsert(1));
    assertThat(fresh.admission()).isEqualTo(ReplicaCommand.Admission.NORMAL);
    assertThat(fresh.stamp().tick()).isEqualTo(1);
    assertThat(fresh.stamp().hlt()).isEqualTo(now.toEpochMilli() << 16);

    var copied = (ReplicaWriteRequest.Copied) ReplicaFixture.copied(3);
    assertThat(take(clock, copied).stamp()).isEqualTo(copied.stamp());
    assertThat(take(clock, copied).admission()).isEqualTo(ReplicaCommand.Admission.FORCED);

    var local = take(clock, new ReplicaWriteRequest.Local(ReplicaFixture.operation(1)));
    assertThat(local.stamp().isLocal()).isTrue();
    assertThat(local.admission()).isEqualTo(ReplicaCommand.Admission.FORCED);
  }

  @Test
  void nothingIsStampedThatIsNotResolved() {
    var clock = clock(least -> least);
    var draft = new ReplicaWriteRequest.Conditional((_, _) -> ReplicaFixture.upsert(1));
    assertThatThrownBy(() -> take(clock, draft)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void theLaterWriteOfSeparatedReplicasWinsAfterAClockWasAYearAhead() {
    long spoiled = now.plus(Duration.ofDays(365)).toEpochMilli() << 16;

    var lastOfMany = writeAfterRestart(spoiled, 4);
    now = now.plusSeconds(1);
    var lastOfFew = writeAfterRestart(spoiled, 2);

    assertThat(lastOfMany.hlt()).isGreaterThan(spoiled);
    assertThat(lastOfFew.hlt()).isGreaterThan(lastOfMany.hlt());
  }

  private Stamp writeAfterRestart(long latestHlt, int writes) {
    var clock = clock(least -> least);
    var stamp = new Stamp(ReplicaFixture.SELF, 1, 1, latestHlt);
    var state = ReplicaFsmState.NEW;
    for (int i = 1; i <= writes; i++) {
      state = state.after(i, state.versionVector(), stamp.hlt(), state.coverage());
      stamp = stamp(clock, state);
    }
    return stamp;
  }

  private WriteTimestampAssigner clock(IntUnaryOperator next) {
    return new WriteTimestampAssigner(ReplicaFixture.SELF, () -> now, next);
  }

  private static Stamp stamp(WriteTimestampAssigner clock, ReplicaFsmState state) {
    return clock.take(state, ReplicaFixture.upsert(1), clock.millis()).stamp();
  }

  private static ReplicaCommand.Append take(
      WriteTimestampAssigner clock, ReplicaWriteRequest draft) {
    return clock.take(ReplicaFsmState.NEW, draft, clock.millis());
  }
}
