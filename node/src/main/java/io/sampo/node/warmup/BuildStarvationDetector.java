package io.sampo.node.warmup;

import java.time.Duration;

/**
 * Detects that other processes leave this one too little CPU for its index builds. A build can
 * always use one core, and its low priority would let the warm-up take the rest. Not thread-safe.
 */
final class BuildStarvationDetector {
  static final Duration WINDOW = Duration.ofSeconds(1);

  /** Just under one core, because a build also waits for the disk. */
  private static final double MIN_CORES = 0.9;

  private long windowStartNanos;
  private long windowStartCpuNanos;
  private boolean hasBuilt;
  private boolean isStarved;

  BuildStarvationDetector(long nowNanos, long cpuNanos) {
    windowStartNanos = nowNanos;
    windowStartCpuNanos = cpuNanos;
  }

  /** Takes a sample of the process's CPU time, and returns the verdict on the last full window. */
  boolean update(boolean isBuilding, long nowNanos, long cpuNanos) {
    hasBuilt |= isBuilding;
    long elapsed = nowNanos - windowStartNanos;
    if (elapsed >= WINDOW.toNanos()) {
      isStarved = hasBuilt && cpuNanos - windowStartCpuNanos < MIN_CORES * elapsed;
      windowStartNanos = nowNanos;
      windowStartCpuNanos = cpuNanos;
      hasBuilt = isBuilding;
    }
    return isStarved;
  }
}
