package io.sampo.cluster.control.job;

import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs tasks in the order of their submission, when the test says so. Its clock stands still. */
public final class ManualScheduler implements Scheduler {
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** Runs the next {@code count} tasks, including those that they submit. */
  public void run(int count) {
    for (int i = 0; i < count; i++) {
      tasks.remove().run();
    }
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public void later(Duration delay, Executor executor, Runnable task) {
    tasks.add(task);
  }

  @Override
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    return future;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }
}
