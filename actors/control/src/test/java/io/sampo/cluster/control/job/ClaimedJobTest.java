package io.sampo.cluster.control.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** Two peers in virtual time, which share one stored claim. */
class ClaimedJobTest implements Scheduler {
  private static final Duration TICK = Duration.ofMillis(200);

  private final List<Runnable> timers = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final Peer first = new Peer("first");
  private final Peer second = new Peer("second");
  private long nanos;
  private boolean exists = true;
  private boolean hasQuorum = true;
  private String leader = "first";
  private int term;

  private final class Peer {
    final String name;
    final RepeatedTask claiming;
    final ClaimedJob<String, Work> job;

    Peer(String name) {
      this.name = name;
      claiming = new RepeatedTask(() -> nanos, Runnable::run, TICK, TICK, this::claim, _ -> {});
      job = new ClaimedJob<>(ClaimedJobTest.this, TICK, () -> exists, claiming);
    }

    private void claim() {
      if (!exists || !leader.equals(name)) {
        job.release("work");
      } else if (!hasQuorum) {
        throw new IllegalStateException("no quorum");
      } else {
        job.acquire("work", () -> new Work(name + " in term " + ++term, events));
      }
    }
  }

  private record Work(String owner, List<String> events) implements ClaimedJob.Worker {
    @Override
    public void tick() {
      events.add(owner);
    }

    @Override
    public void close() {
      events.add(owner + " closed");
    }
  }

  @Test
  void theNextOwnerContinuesAndTheFormerOneIsClosed() {
    first.job.resume();
    second.job.resume();
    leader = "second";
    tick();
    tick();

    assertThat(events)
        .containsExactly(
            "first in term 1", "first in term 1 closed", "second in term 2", "second in term 2");
  }

  @Test
  void aFailedClaimIsReportedAndRepeated() {
    hasQuorum = false;
    first.job.resume();
    assertThat(first.claiming.error()).contains("no quorum");

    hasQuorum = true;
    tick();

    assertThat(first.claiming.error()).isEmpty();
    assertThat(events).containsExactly("first in term 1");
  }

  @Test
  void hasOneTimerAndOnlyWhileThereIsSomethingToOwn() {
    first.job.resume();
    first.job.wake();
    assertThat(timers).hasSize(1);

    exists = false;
    tick();
    first.job.resume();

    assertThat(timers).isEmpty();
    assertThat(events).endsWith("first in term 1 closed");
  }

  @Test
  void startsNothingAfterAStop() {
    first.job.resume();
    assertThat(first.job.stop()).hasSize(1);

    first.job.acquire("late", () -> new Work("late", events));
    first.job.wake();
    tick();

    assertThat(events).containsExactly("first in term 1");
    assertThat(timers).isEmpty();
  }

  private void tick() {
    nanos += TICK.toNanos();
    var due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public void later(Duration delay, Executor executor, Runnable task) {
    assertThat(delay).isEqualTo(TICK);
    timers.add(task);
  }

  @Override
  public void execute(Runnable task) {
    throw new AssertionError("a claimed job only sets timers");
  }

  @Override
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    throw new AssertionError("a claimed job only sets timers");
  }
}
