package io.sampo.cluster.control.consensus;

import io.microraft.impl.log.RaftLog;

/**
 * Keeps Raft snapshots far enough apart. MicroRaft snapshots at every multiple of the interval and
 * retains a tenth of an interval of earlier entries. It assumes that those entries exist, which is
 * false if the previous snapshot was closer than that.
 */
final class RaftSnapshotIntervalPolicy {
  private RaftSnapshotIntervalPolicy() {}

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
