package io.sampo.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SchedulerTest {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** A scheduler whose tasks run only when the test triggers them. */
  private static final class Manual implements Scheduler {
    final ArrayDeque<Runnable> due = new ArrayDeque<>();

    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      due.add(() -> executor.execute(task));
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }

  @Test
  void pollingEndsWithItsConditionAtItsLimitOrAfterAnInterrupt() {
    var time = SystemScheduler.INSTANCE;
    var checks = new int[1];

    assertThat(time.pollUntil(Duration.ofDays(1), Duration.ZERO, () -> ++checks[0] == 3)).isTrue();
    assertThat(checks[0]).isEqualTo(3);
    assertThat(time.pollUntil(Duration.ZERO, Duration.ofDays(1), () -> false)).isFalse();
    Thread.currentThread().interrupt();
    assertThat(time.pollUntil(Duration.ofDays(1), Duration.ofDays(1), () -> false)).isFalse();
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void asynchronousPollingEndsWithItsConditionOrAtItsLimit() {
    var time = new Manual();
    var checks = new int[1];

    var result = time.pollAsync(Duration.ofDays(1), PAUSE, () -> ++checks[0] == 2);
    assertThat(result).isNotDone();
    time.due.remove().run();

    assertThat(result).isCompletedWithValue(true);
    assertThat(time.pollAsync(Duration.ZERO, PAUSE, () -> false)).isCompletedWithValue(false);
    assertThat(time.due).isEmpty();
  }

  @Test
  void aRunThatThrowsIsNotTheLast() {
    var time = new Manual();
    var runs = new int[1];
    time.repeat(
        PAUSE,
        time,
        () -> {
          if (++runs[0] == 2) {
            throw new IllegalStateException("as the test says");
          }
        });

    for (int i = 0; i < 4; i++) {
      time.due.remove().run();
    }

    assertThat(runs[0]).isEqualTo(4);
  }

  @Test
  @Timeout(10)
  void anInterruptEndsAWaitAndStaysSet() {
    SystemScheduler.INSTANCE.waitFor(Duration.ofMillis(1));
    Thread.currentThread().interrupt();

    SystemScheduler.INSTANCE.waitFor(Duration.ofHours(1));

    assertThat(Thread.interrupted()).isTrue();
  }
}
