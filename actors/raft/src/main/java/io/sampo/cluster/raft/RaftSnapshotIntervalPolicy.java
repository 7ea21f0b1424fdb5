package io.sampo.cluster.raft;

import io.microraft.impl.log.RaftLog;

/**
 * Keeps Raft snapshots far enough apart. MicroRaft snapshots at every multiple of the interval and
 * retains a tenth of an interval of earlier entries. It assumes that those entries exist, which is
 * false if the previous snapshot was closer than that.
 */
final class RaftSnapshotIntervalPolicy {
  /** A smaller snapshot takes a few milliseconds, and follows the configured interval. */
  private static final long SMALL_SNAPSHOT_BYTES = 1 << 20;

  /** The bytes of snapshots that a log entry should cause. */
  private static final long BYTES_PER_ENTRY = 1 << 10;

  /**
   * Changing the interval restarts the member, so the state must first have grown by this factor.
   */
  private static final int GROWTH_FACTOR = 16;

  private RaftSnapshotIntervalPolicy() {}

  /** Returns an interval at which the cost of snapshots per entry does not grow with the state. */
  static int forSize(long snapshotBytes, int configured) {
    return snapshotBytes <= SMALL_SNAPSHOT_BYTES
        ? configured
        : Math.clamp(snapshotBytes / BYTES_PER_ENTRY, configured, RaftSettings.MAX_COMPACT_ENTRIES);
  }

  /** Returns true if snapshots have become so large that the interval must grow. */
  static boolean isOutgrown(int interval, long snapshotBytes) {
    return forSize(snapshotBytes, interval) / GROWTH_FACTOR >= interval;
  }

  /**
   * Returns the smallest snapshot interval, not below {@code wanted}, that keeps the next automatic
   * snapshot far enough from the one at {@code snapshotIndex}.
   */
  static int after(long snapshotIndex, int wanted) {
    var interval = wanted;
    while (!leavesNoGap(interval, snapshotIndex)) {
      interval++;
    }
    return interval;
  }

  /**
   * Returns true if the next automatic snapshot comes at least a tenth of {@code interval} after
   * {@code snapshotIndex}. MicroRaft fails if snapshots are closer.
   */
  static boolean leavesNoGap(int interval, long snapshotIndex) {
    return next(interval, snapshotIndex) - retainedEntries(interval) >= snapshotIndex;
  }

  /**
   * Returns true if a snapshot may be taken at log index {@code another}. That index must be far
   * enough from both the previous snapshot and the next automatic one.
   */
  static boolean allows(int interval, long snapshotIndex, long another) {
    return another - retainedEntries(interval) >= snapshotIndex && leavesNoGap(interval, another);
  }

  private static long next(int interval, long index) {
    return index - index % interval + interval;
  }

  private static int retainedEntries(int interval) {
    return RaftLog.getMaxLogEntryCountToKeepAfterSnapshot(interval);
  }
}
