package io.sampo.cluster.node;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Has rewrites of segments pause for some seconds while points change their shards. Both together
 * would leave searches too little of the processors, and a graph of the first points would be built
 * twice. Any thread.
 */
final class MovingPoints {
  /** Pages of points follow each other sooner. */
  static final Duration QUIET = Duration.ofMillis(300);

  /** Rewrites go on beside a move that takes longer. */
  static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private final LongSupplier nanoTime;
  private volatile long heldUntilNanos;
  private long quietNanos;

  /** Spent while points move, and regained as fast while none do. */
  private long budgetNanos = LONGEST_PAUSE.toNanos();

  MovingPoints(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    quietNanos = nanoTime.getAsLong();
    heldUntilNanos = quietNanos;
  }

  /** The same threads, whose tasks tell that points move. */
  Executor watching(Executor moves) {
    return task -> {
      moved();
      moves.execute(task);
    };
  }

  private synchronized void moved() {
    long now = nanoTime.getAsLong();
    long regained = Math.max(0, now - quietNanos);
    long spent = QUIET.toNanos() - Math.max(0, quietNanos - now);
    budgetNanos = Math.max(0, Math.min(LONGEST_PAUSE.toNanos(), budgetNanos + regained) - spent);
    quietNanos = now + QUIET.toNanos();
    if (budgetNanos > 0) {
      heldUntilNanos = quietNanos;
    }
  }

  boolean holdsRewrites() {
    return nanoTime.getAsLong() - heldUntilNanos < 0;
  }
}
