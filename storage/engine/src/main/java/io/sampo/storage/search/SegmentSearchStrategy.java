package io.sampo.storage.search;

import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;

/**
 * One strategy for finding a query's top hits in one segment. Its work is one task, unless it is
 * split into ranges that run on different threads.
 */
public interface SegmentSearchStrategy {
  /** Returns the number of work units, such as rows to scan. May be 0. */
  default int size() {
    return 1;
  }

  /** Returns the number of work units per parallel task, about 0.25 ms of work. */
  default int unitsPerTask() {
    return 1;
  }

  /** Returns the estimated single-thread cost of the whole search. */
  long costNanos();

  /** Processes work units {@code [from, to)}. May run concurrently, with separate {@code hits}. */
  void search(int from, int to, TopHits hits, UsageCounter tally);

  /**
   * Runs once after all tasks, for work that depends on their merged hits, such as a wider search.
   */
  default void finish(TopHits best, UsageCounter tally) {}

  /** Adds each of its segments to the report. Called after the search, and only for a few. */
  void describe(SegmentReport report);
}
