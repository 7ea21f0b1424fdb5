package io.sampo.node.jvm;

/**
 * Decides when the JVM's periodic garbage collections may pause. They shrink the heap and free
 * memory outside it, but each marks the whole heap, so on an idle node they soon only cost CPU. Not
 * thread-safe.
 */
final class PeriodicGcPolicy {
  /**
   * Collections after the last activity. Young objects keep old garbage alive until the third
   * promotes them, the fourth finds that garbage, and the fifth frees what its cleaners drop.
   */
  static final int COLLECTIONS_AFTER_ACTIVITY = 5;

  /** Bounds a pause, because a long read can make garbage long after its start. */
  static final int MAX_PAUSED_INTERVALS = 144;

  /**
   * The state of the process at the end of an interval.
   *
   * @param collections the number of young collections so far, including the periodic ones
   * @param releases the number of deletions and closed shards so far
   */
  record Sample(long heapBytes, long collections, long releases) {}

  private Sample last = new Sample(0, 0, 0);
  private long collectionsAtActivity;
  private int pausedIntervals;

  /** Returns true if periodic collections should run in the next interval. */
  boolean shouldCollect(Sample sample) {
    boolean isActive =
        sample.heapBytes() != last.heapBytes()
            || sample.releases() != last.releases()
            || sample.collections() > last.collections() + 1;
    if (isActive || pausedIntervals == MAX_PAUSED_INTERVALS) {
      collectionsAtActivity = sample.collections();
    }
    last = sample;
    boolean collects = sample.collections() < collectionsAtActivity + COLLECTIONS_AFTER_ACTIVITY;
    pausedIntervals = collects ? 0 : pausedIntervals + 1;
    return collects;
  }
}
