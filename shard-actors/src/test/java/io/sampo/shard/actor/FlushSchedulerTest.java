package io.sampo.shard.actor;

import static io.sampo.shard.actor.ReplicaFixture.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FlushSchedulerTest {
  private static final ReplicaFsmState LATER = ACTIVE.after(2, ReplicaState.DEAD);
  private final ReplicaFixture fixture = new ReplicaFixture();
  private final ArrayDeque<FlushScheduler.Outcome> outcomes = new ArrayDeque<>();
  private final List<Long> truncations = new ArrayList<>();
  private final FlushScheduler flushes =
      new FlushScheduler(fixture.replica, settings(100), outcomes::add);

  @Test
  void theLogIsTruncatedUpToWhatTheEngineHasFlushed() {
    flushes.flush(ACTIVE);
    fixture.engine.applied = 1;
    assertThat(fixture.engine.flushed).as("the worker is not there yet").isZero();
    fixture.work();
    assertThat(ReplicaStateCodec.read(fixture.engine.kept)).isEqualTo(ACTIVE);
    assertThat(truncations).isEmpty();
    flushes.ended(outcomes.removeFirst());
    assertThat(truncations).containsExactly(1L);
  }

  @Test
  void theWorkerPurgesTombstonesSoThatTheActorWaitsForNoOperation() {
    flushes.flush(ACTIVE);
    assertThat(fixture.engine.purges).isZero();

    fixture.work();
    assertThat(fixture.engine.purges).isOne();
  }

  @Test
  void thereIsOneFlushAtATimeAndNoneOfNothingNew() {
    flushes.flush(ReplicaFsmState.NEW);
    fixture.work();
    assertThat(outcomes).as("nothing is new").isEmpty();

    flushes.flush(ACTIVE);
    flushes.flush(LATER);
    fixture.work();
    assertThat(outcomes).hasSize(1);
    flushes.ended(outcomes.removeFirst());

    flushes.flush(ACTIVE);
    fixture.work();
    assertThat(outcomes).as("it is flushed").isEmpty();
    flushes.flush(LATER);
    fixture.work();
    assertThat(outcomes).hasSize(1);
  }

  @Test
  void afterAFailureTheLogIsKeptAndTheNextFlushTriesAgain() {
    fixture.engine.flushFails = true;
    flushes.flush(ACTIVE);
    fixture.work();
    assertThat(outcomes.getFirst()).isInstanceOf(FlushScheduler.Outcome.Failed.class);
    flushes.ended(outcomes.removeFirst());
    assertThat(truncations).isEmpty();
    fixture.engine.flushFails = false;
    flushes.flush(ACTIVE);
    fixture.work();
    assertThat(outcomes.getFirst()).isInstanceOf(FlushScheduler.Outcome.Flushed.class);
  }

  @Test
  void aFlushIsDueAtOnceAfterSoManyBytesSinceTheLastOne() {
    assertThat(flushes.logged(100)).isFalse();
    assertThat(flushes.logged(1)).isTrue();
    flushes.flush(ACTIVE);
    assertThat(flushes.logged(100)).isFalse();
  }

  @Test
  void aReplayOfATruncatedLogGoesOnFromTheLastFlush() {
    assertThat(flushes.newest(ReplicaFsmState.NEW)).isEqualTo(ReplicaFsmState.NEW);
    flushes.flush(ACTIVE);
    fixture.work();
    flushes.ended(outcomes.removeFirst());
    assertThat(flushes.newest(ReplicaFsmState.NEW)).isEqualTo(ACTIVE);
    assertThat(flushes.newest(LATER)).isEqualTo(LATER);
  }

  @Test
  void aRestartedActorDoesNotWaitForAnEarlierFlush() {
    flushes.flush(ACTIVE);
    flushes.begin();
    flushes.flush(LATER);
    fixture.work();
    assertThat(outcomes).hasSize(2);
  }

  @Test
  void theLastFlushEndsAlsoWhenItFails() {
    var ends = new AtomicInteger();
    fixture.engine.flushFails = true;
    flushes.flushBeforeShutdown(ACTIVE, ends::incrementAndGet);
    assertThat(ends).as("the worker is not there yet").hasValue(0);
    fixture.work();
    assertThat(ends).hasValue(1);
    assertThat(outcomes).isEmpty();
  }

  private ReplicaSettings settings(long flushAfterBytes) {
    return new ReplicaSettings(
        Duration.ofSeconds(1),
        flushAfterBytes,
        (_, _) -> Long.MAX_VALUE,
        (_, to) -> truncations.add(to),
        new ReplicaFixture.NoHistory(),
        (_, operations, _) ->
            operations.stream().map(_ -> List.<RemoteWriteCompletionFutures>of()).toList(),
        (_, _) -> Long.MAX_VALUE,
        ReplicaFixture.SELF,
        InstantSource.system());
  }
}
