package io.sampo.cluster.data.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ResultPage;
import io.sampo.cluster.data.routing.VirtualScheduler;
import io.sampo.cluster.raft.EventScheduler;
import io.sampo.runtime.SharedTimer;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class StreamingReadResourceTrackerTest {
  private final EventScheduler time = new EventScheduler();
  private final SharedTimer ticker =
      new SharedTimer(new VirtualScheduler(time), StreamingReadResourceTracker.TICK);
  private final Reservation request = MemoryBudget.unlimited().open(MemoryBudget.Use.REQUEST);
  private final StreamingReadResourceTracker read =
      new StreamingReadResourceTracker(
          ReadOptions.DEFAULT,
          Deadline.in("Query", Duration.ofDays(1)).reserving(request),
          true,
          ticker);

  @Test
  void aScopeEndsWithItsPartOrWithTheRead() {
    var part = read.part();
    var first = part.openScope().hasEnded();
    var second = read.part().openScope().hasEnded();

    part.close();
    assertThat(first.getAsBoolean()).isTrue();
    assertThat(second.getAsBoolean()).isFalse();

    read.end();
    assertThat(second.getAsBoolean()).isTrue();
  }

  @Test
  void aClientThatDisconnectsBetweenPagesReleasesTheViews() {
    var isReleased = new AtomicBoolean();
    Objects.requireNonNull(read.deadline().views()).add(() -> isReleased.set(true));
    var _ = read.stream(new ResultPage<>(1, CompletableFuture::new));
    passIntervals(3);
    assertThat(isReleased).isFalse();

    request.close();
    passIntervals(1);

    assertThat(isReleased).isTrue();
  }

  @Test
  void aTaskIsRepeatedUntilItIsRemovedOrDeclines() {
    var closed = new AtomicInteger();
    var declining = new AtomicInteger();
    BooleanSupplier task = () -> closed.incrementAndGet() > 0;
    ticker.add(task);
    ticker.add(() -> declining.incrementAndGet() < 3);

    passIntervals(2);
    ticker.remove(task);
    passIntervals(5);

    assertThat(closed).hasValue(2);
    assertThat(declining).hasValue(3);
  }

  @Test
  void theTimerStartsAgainAfterAPause() {
    BooleanSupplier task = () -> true;
    ticker.add(task);
    ticker.remove(task);
    passIntervals(3);
    var runs = new AtomicInteger();

    ticker.add(() -> runs.incrementAndGet() > 0);
    passIntervals(2);

    assertThat(runs).hasValue(2);
  }

  private void passIntervals(int count) {
    time.run(count * StreamingReadResourceTracker.TICK.toNanos() + 1, () -> false);
  }
}
