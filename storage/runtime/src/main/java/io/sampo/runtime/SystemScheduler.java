package io.sampo.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The production scheduler, which uses the system clock and the JDK's common pool. */
public enum SystemScheduler implements Scheduler {
  INSTANCE;

  private static final Executor SHARED = new CompletableFuture<Void>().defaultExecutor();

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    SHARED.execute(task);
  }

  @Override
  public void later(Duration delay, Executor executor, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor)
        .execute(task);
  }

  @Override
  public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    return future.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
  }
}
