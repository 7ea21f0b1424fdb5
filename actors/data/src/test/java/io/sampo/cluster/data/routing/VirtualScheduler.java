package io.sampo.cluster.data.routing;

import io.sampo.cluster.raft.EventScheduler;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/** Runs tasks in the virtual time of a test. */
public record VirtualScheduler(EventScheduler time) implements Scheduler {
  @Override
  public long nanoTime() {
    return time.nowNanos();
  }

  @Override
  public void execute(Runnable task) {
    time.after(0, task);
  }

  @Override
  public void later(Duration delay, Executor executor, Runnable task) {
    time.after(delay.toNanos(), task);
  }

  @Override
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    later(limit, () -> future.completeExceptionally(new TimeoutException()));
    return future;
  }
}
