package io.sampo.cluster.peer;

import io.sampo.storage.scheduling.ReadTask;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * An executor that gives HNSW builds extra threads while the node serves no searches or updates. A
 * build submits new tasks for each batch of vectors, so it frees the extra threads within a second
 * of the node becoming busy. Thread-safe.
 */
final class IdleTimeIndexingExecutor implements Executor {
  /** The node counts as idle after this long without foreground work. */
  static final Duration QUIET = Duration.ofMillis(500);

  private final Executor budget;
  private final Executor spare;
  private final LongSupplier nanoTime;
  private final AtomicInteger working = new AtomicInteger();
  private volatile long workedNanos;

  /**
   * Creates the executor; the node starts out as busy.
   *
   * @param budget the pool that background work can always use
   * @param spare the pool that it uses while the node is idle
   */
  IdleTimeIndexingExecutor(Executor budget, Executor spare, LongSupplier nanoTime) {
    this.budget = budget;
    this.spare = spare;
    this.nanoTime = nanoTime;
    workedNanos = nanoTime.getAsLong();
  }

  /** Wraps a foreground executor so that its tasks mark the node as busy. */
  Executor watching(Executor foreground) {
    return task -> {
      Runnable watched = () -> work(task);
      foreground.execute(task instanceof ReadTask read ? read.withWork(watched) : watched);
    };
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
