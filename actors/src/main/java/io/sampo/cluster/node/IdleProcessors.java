package io.sampo.cluster.node;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Lends the processors of searches and updates to builds of graphs while there are none of either.
 * A build asks anew for each batch of rows, so it gives them back within a second. Any thread.
 */
final class IdleProcessors implements Executor {
  /** Clients that pause for less are still at work. */
  static final Duration QUIET = Duration.ofMillis(500);

  private final Executor budget;
  private final Executor spare;
  private final LongSupplier nanoTime;
  private final AtomicInteger working = new AtomicInteger();
  private volatile long workedNanos;

  /**
   * Lends nothing at first.
   *
   * @param budget threads that background work always has
   * @param spare those that it has while the node is idle
   */
  IdleProcessors(Executor budget, Executor spare, LongSupplier nanoTime) {
    this.budget = budget;
    this.spare = spare;
    this.nanoTime = nanoTime;
    workedNanos = nanoTime.getAsLong();
  }

  /** The same threads, whose tasks keep the node from being idle. */
  Executor watching(Executor foreground) {
    return task -> foreground.execute(() -> work(task));
  }

  private void work(Runnable task) {
    working.incrementAndGet();
    try {
      task.run();
    } finally {
      workedNanos = nanoTime.getAsLong();
      working.decrementAndGet();
    }
  }

  @Override
  public void execute(Runnable task) {
    boolean isIdle = working.get() == 0 && nanoTime.getAsLong() - workedNanos >= QUIET.toNanos();
    (isIdle ? spare : budget).execute(task);
  }
}
