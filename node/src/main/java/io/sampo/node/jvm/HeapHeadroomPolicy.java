package io.sampo.node.jvm;

import java.time.Duration;

/**
 * Decides how much of the heap G1 keeps free. An idle node should return its heap, but in a heap
 * that small a busy one would mark it every few seconds, each time with a pause of tens of
 * milliseconds. Not thread-safe.
 */
final class HeapHeadroomPolicy {
  /** The launcher's value. */
  static final int IDLE_FREE_PERCENT = 20;

  private static final int MAX_FREE_PERCENT = 85;
  private static final long HEADROOM_BYTES = 128L << 20;

  /** A node is busy if it fills its young generation within this time. */
  private static final Duration BUSY_INTERVAL = Duration.ofSeconds(10);

  private final long headroomBytes;
  private Duration lastCollection = BUSY_INTERVAL.negated();
  private int freePercent = IDLE_FREE_PERCENT;

  HeapHeadroomPolicy(long maxHeapBytes) {
    headroomBytes = Math.min(HEADROOM_BYTES, maxHeapBytes / 4);
  }

  /** Records a young collection, and returns the percentage of the heap that should be free. */
  int onCollection(Duration uptime, boolean isPeriodic, long usedBytes) {
    if (isPeriodic) {
      freePercent = IDLE_FREE_PERCENT;
    } else if (uptime.minus(lastCollection).compareTo(BUSY_INTERVAL) < 0) {
      freePercent =
          Math.clamp(
              100 * headroomBytes / (headroomBytes + usedBytes),
              IDLE_FREE_PERCENT,
              MAX_FREE_PERCENT);
    }
    lastCollection = uptime;
    return freePercent;
  }
}
