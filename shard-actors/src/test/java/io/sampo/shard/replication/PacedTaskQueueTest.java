package io.sampo.shard.replication;

import static io.sampo.shard.replication.PacedTaskQueue.MAX_RUNNING;
import static io.sampo.shard.replication.PacedTaskQueue.MAX_UNFINISHED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class PacedTaskQueueTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<CompletableFuture<Void>> started = new ArrayList<>();
  private final PacedTaskQueue<Object> queue =
      new PacedTaskQueue<>(new ManualScheduler(), Runnable::run);

  private void submit(int count) {
    for (int i = 0; i < count; i++) {
      queue.submit(new Object(), this::start);
    }
  }

  private CompletableFuture<Void> start() {
    started.add(new CompletableFuture<>());
    return started.getLast();
  }

  @Test
  void startsAnotherTaskWhenOneEnds() {
    submit(10_000);
    assertThat(started).hasSize(MAX_RUNNING);

    started.get(0).complete(null);
    started.get(1).completeExceptionally(new IllegalStateException());

    assertThat(started).hasSize(MAX_RUNNING + 2);
  }

  @Test
  void continuesAtALimitedRateWhileTasksHang() {
    submit(3 * MAX_RUNNING);

    timers.remove().run();
    started.getFirst().complete(null);
    assertThat(started).hasSize(2 * MAX_RUNNING);

    timers.remove().run();
    assertThat(started).hasSize(3 * MAX_RUNNING);
    assertThat(timers).isEmpty();
  }

  @Test
  void limitsUnfinishedTasksOverManyRounds() {
    submit(10_000);
    for (int round = 0; round < 100; round++) {
      timers.remove().run();
    }
    assertThat(started.size()).isEqualTo(MAX_UNFINISHED);

    started.getFirst().complete(null);

    assertThat(started.size()).isEqualTo(MAX_UNFINISHED + 1);
  }

  @Test
  void mergesWaitingTasksWithEqualKeys() {
    submit(MAX_RUNNING);
    queue.submit("key", this::start);
    queue.submit("key", this::start);

    timers.remove().run();

    assertThat(started).hasSize(MAX_RUNNING + 1);
  }

  @Test
  void repeatsATaskThatHasAlreadyStarted() {
    queue.submit("key", this::start);
    submit(MAX_RUNNING - 1);
    queue.submit("key", this::start);

    timers.remove().run();

    assertThat(started).hasSize(MAX_RUNNING + 1);
  }

  @Test
  void freesThePlaceOfATaskThatThrows() {
    assertThatIllegalStateException()
        .isThrownBy(() ->
            queue.submit(
                "key",
                () -> {
                  throw new IllegalStateException();
                }));

    submit(MAX_RUNNING);

    assertThat(started).hasSize(MAX_RUNNING);
  }

  private final class ManualScheduler implements Scheduler {
    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      timers.add(task);
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }
}
