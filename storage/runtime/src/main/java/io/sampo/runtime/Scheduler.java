package io.sampo.runtime;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks in real time or in a simulation's virtual time. As an executor it runs tasks without
 * delay, but never on the caller's thread. Thread-safe.
 */
public interface Scheduler extends Executor {
  /** Returns a monotonic time with an arbitrary origin. */
  long nanoTime();

  /** Submits the task to the executor after the delay. */
  void later(Duration delay, Executor executor, Runnable task);

  /** Runs a short task after the delay. */
  default void later(Duration delay, Runnable task) {
    later(delay, this, task);
  }

  /** Returns a future that completes after the delay. */
  default CompletableFuture<Void> pause(Duration time) {
    var over = new CompletableFuture<Void>();
    later(time, () -> over.complete(null));
    return over;
  }

  /** Blocks for the time. An interrupt ends the wait early, and stays set on the thread. */
  default void waitFor(Duration time) {
    if (time.isPositive()) {
      var over = new CountDownLatch(1);
      later(time, Runnable::run, over::countDown);
      try {
        over.await();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Blocks until the condition holds, which it tests after each {@code interval}.
   *
   * @return false if the limit has passed first, or the thread was interrupted
   */
  default boolean pollUntil(Duration limit, Duration interval, BooleanSupplier condition) {
    long startNanos = nanoTime();
    while (!condition.getAsBoolean()) {
      if (nanoTime() - startNanos >= limit.toNanos() || Thread.currentThread().isInterrupted()) {
        return false;
      }
      waitFor(interval);
    }
    return true;
  }

  /** As {@link #pollUntil}, without blocking. The first test runs on the caller's thread. */
  default CompletableFuture<Boolean> pollAsync(
      Duration limit, Duration interval, BooleanSupplier condition) {
    var result = new CompletableFuture<Boolean>();
    poll(nanoTime() + limit.toNanos(), interval, condition, result);
    return result;
  }

  private void poll(
      long endNanos, Duration interval, BooleanSupplier test, CompletableFuture<Boolean> result) {
    boolean holds = test.getAsBoolean();
    if (holds || nanoTime() - endNanos >= 0) {
      result.complete(holds);
    } else {
      later(interval, () -> poll(endNanos, interval, test, result));
    }
  }

  /**
   * Adds a timeout to a future.
   *
   * @return the same future, which fails with a {@code TimeoutException} if it is not done in time
   */
  <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future);

  /**
   * Runs the task repeatedly with a fixed delay, until the executor rejects it. So pass one that
   * stops with the task's node, which otherwise stays in memory. An exception is logged and does
   * not cancel later runs.
   */
  default void repeat(Duration pause, Executor executor, Runnable task) {
    later(
        pause,
        executor,
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            LoggerFactory.getLogger(Scheduler.class).error("a repeated task failed", e);
          } finally {
            repeat(pause, executor, task);
          }
        });
  }
}
