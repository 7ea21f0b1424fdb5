package io.sampo.storage.search;

import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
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

  // Indexed by task, and then by searcher for the final phase. A duration of 0 means "did not run".
  private final long[] startNanos;
  private final long[] durationNanos;

  /** Creates the times of a search whose planning began at {@code beganNanos} and ends now. */
  SearchTimes(
      List<SegmentSearchStrategy> searchers, List<SegmentSearchTask> tasks, long beganNanos) {
    this.searchers = searchers;
    this.tasks = tasks;
    planNanos = plannedAtNanos - beganNanos;
    startNanos = new long[tasks.size() + searchers.size()];
    durationNanos = new long[startNanos.length];
  }

  void search(int task, TopHits hits, UsageCounter tally) {
    var part = tasks.get(task);
    startNanos[task] = System.nanoTime();
    try {
      part.searcher().search(part.from(), part.to(), hits, tally);
    } finally {
      durationNanos[task] = System.nanoTime() - startNanos[task];
    }
  }

  /** Runs the final phase of each searcher. */
  void finish(TopHits best, UsageCounter tally) {
    long now = System.nanoTime();
    for (int i = 0; i < searchers.size(); i++) {
      int at = tasks.size() + i;
      startNanos[at] = now;
      searchers.get(i).finish(best, tally);
      now = System.nanoTime();
      durationNanos[at] = now - startNanos[at];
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
