package io.sampo.cluster.data.recall;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Admits one sample at a time, and pauses after each to stay within a share of a core. Thread-safe.
 */
final class SamplingBudget {
  /** The rest of the share is for what a thread's CPU time omits, such as garbage collection. */
  private static final double USED_PART = 0.9;

  /** Makes samples of small collections rare too: nine a second at 2 % of a core. */
  private static final long MIN_COST_NANOS = 2_000_000;

  /** Waiting for the disk or for a core counts at this fraction, which bounds disk reads too. */
  private static final int WAIT_DIVISOR = 4;

  private final double share;
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private volatile long dueNanos;

  SamplingBudget(double share, long nowNanos) {
    this.share = share;
    dueNanos = nowNanos;
  }

  /** Returns true if the caller may take a sample, after which it must call {@link #release}. */
  boolean tryAcquire(long nowNanos) {
    if (nowNanos - dueNanos < 0 || isRunning.get() || !isRunning.compareAndSet(false, true)) {
      return false;
    }
    // Another sample may have begun and ended since the first check.
    boolean isDue = nowNanos - dueNanos >= 0;
    isRunning.set(isDue);
    return isDue;
  }

  /** Ends a sample, and returns the time from its start at which the next may start. */
  long release(long startNanos, long endNanos, long cpuNanos) {
    long cost =
        Math.max(MIN_COST_NANOS, Math.max(cpuNanos, (endNanos - startNanos) / WAIT_DIVISOR));
    long period = (long) (cost / (USED_PART * share));
    dueNanos = startNanos + period;
    isRunning.set(false);
    return period;
  }
}
