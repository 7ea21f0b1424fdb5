package io.sampo.storage.search;

import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.scheduling.ReadPool;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.List;

/**
 * The times of the tasks of one search in a replica. Each task writes only its own entries. A
 * report during a failed search may miss the tasks that are still running.
 */
final class SearchTimes {
  private final List<SegmentSearchStrategy> searchers;
  private final List<SegmentSearchTask> tasks;
  private final long planNanos;
  private final long plannedAtNanos = System.nanoTime();

  private final long[] startNanos;

  // Indexed by task, and then by searcher for the final phase. A duration of 0 means "did not run".
  private final long[] durationNanos;

  /** Planning began at {@code beganNanos}, as in {@link ReadPool#workNanos}, and ends now. */
  SearchTimes(
      List<SegmentSearchStrategy> searchers, List<SegmentSearchTask> tasks, long beganNanos) {
    this.searchers = searchers;
    this.tasks = tasks;
    planNanos = ReadPool.workNanos() - beganNanos;
    startNanos = new long[tasks.size()];
    durationNanos = new long[tasks.size() + searchers.size()];
  }

  void search(int task, TopHits hits, UsageCounter tally) {
    var part = tasks.get(task);
    startNanos[task] = System.nanoTime();
    long beganNanos = ReadPool.workNanos();
    try {
      part.searcher().search(part.from(), part.to(), hits, tally);
    } finally {
      durationNanos[task] = ReadPool.workNanos() - beganNanos;
    }
  }

  /** Runs the final phase of each searcher. */
  void finish(TopHits best, UsageCounter tally) {
    for (int i = 0; i < searchers.size(); i++) {
      long beganNanos = ReadPool.workNanos();
      searchers.get(i).finish(best, tally);
      durationNanos[tasks.size() + i] = ReadPool.workNanos() - beganNanos;
    }
  }

  /** Records and returns the time that all threads have spent. */
  long reportWork(ProfileStep replica) {
    long nanos = planNanos;
    for (long duration : durationNanos) {
      nanos += duration;
    }
    replica.set(ProfileDetail.PLAN_NANOS, planNanos).set(ProfileDetail.WORK_NANOS, nanos);
    return nanos;
  }

  /** Reports each searcher. Its step spans its tasks, and its work includes the final phase. */
  void reportSegments(SegmentReport report) {
    int task = 0;
    for (int i = 0; i < searchers.size(); i++) {
      var searcher = searchers.get(i);
      long first = Long.MAX_VALUE;
      long last = 0;
      long work = durationNanos[tasks.size() + i];
      for (; task < tasks.size() && tasks.get(task).searcher().equals(searcher); task++) {
        if (durationNanos[task] > 0) {
          long start = startNanos[task] - plannedAtNanos;
          first = Math.min(first, start);
          last = Math.max(last, start + durationNanos[task]);
          work += durationNanos[task];
        }
      }
      report.describe(
          searcher, plannedAtNanos + Math.min(first, last), plannedAtNanos + last, work);
    }
  }
}
