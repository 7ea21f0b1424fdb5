package io.sampo.cluster.peer;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Pauses segment merges for up to 15 seconds while resharding moves points. Running both at once
 * would starve searches of CPU, and the points that arrive first would be indexed twice.
 * Thread-safe.
 */
final class ReshardingMergeThrottle {
  /** Segment merges resume when resharding has moved no points for this long. */
  static final Duration QUIET = Duration.ofMillis(300);

  /** Segment merges resume after this long even if resharding still moves points. */
  static final Duration MAX_PAUSE = Duration.ofSeconds(15);

  private final LongSupplier nanoTime;
  private volatile long heldUntilNanos;
  private long quietNanos;

  /**
   * How much longer merges may stay paused. This budget decreases while points are being moved, and
   * refills at the same rate while they are not.
   */
  private long budgetNanos = MAX_PAUSE.toNanos();

  ReshardingMergeThrottle(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    quietNanos = nanoTime.getAsLong();
    heldUntilNanos = quietNanos;
  }

  /**
   * Wraps the executor that migrates points, so that each of its tasks marks resharding as active.
   */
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
    budgetNanos = Math.max(0, Math.min(MAX_PAUSE.toNanos(), budgetNanos + regained) - spent);
    quietNanos = now + QUIET.toNanos();
    if (budgetNanos > 0) {
      heldUntilNanos = quietNanos;
    }
  }

  boolean pausesMerges() {
    return nanoTime.getAsLong() - heldUntilNanos < 0;
  }
}
