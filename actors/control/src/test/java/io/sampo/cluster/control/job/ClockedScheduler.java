package io.sampo.cluster.control.job;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.SystemScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Runs tasks in real time, but reads the time from a test's clock. */
public record ClockedScheduler(LongSupplier clock) implements Scheduler {
  @Override
  public long nanoTime() {
    return clock.getAsLong();
  }

  @Override
  public void execute(Runnable task) {
    SystemScheduler.INSTANCE.execute(task);
  }

  @Override
  public void later(Duration delay, Executor executor, Runnable task) {
    SystemScheduler.INSTANCE.later(delay, executor, task);
  }

  @Override
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    return SystemScheduler.INSTANCE.within(limit, future);
  }
}
