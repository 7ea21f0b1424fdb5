package io.sampo.node.warmup;

import java.time.Duration;

/**
 * Counts the work of the warm-up, and decides whether more is due.
 *
 * @param searches all searches so far, including those of clients
 * @param indexedSearches those of them after most vectors were indexed
 * @param cpu the CPU time that the warm-up has cost
 */
record WarmupProgress(long searches, long indexedSearches, Duration cpu) {
  static final WarmupProgress NONE = new WarmupProgress(0, 0, Duration.ZERO);

  /** The total number of searches, enough to have code that runs once per request optimized. */
  static final long SEARCHES = 14_000;

  /** The number of searches on the finished index, whose loops become hot much sooner. */
  static final long INDEXED_SEARCHES = 2_000;

  /** The CPU limit, which leaves room below the documented 20 s for queued compilations. */
  static final Duration MAX_CPU = Duration.ofSeconds(17);

  /** The part of the CPU time that may be spent while most vectors are unindexed. */
  static final Duration MAX_CPU_WITHOUT_INDEX = Duration.ofSeconds(12);

  WarmupProgress plus(long more, boolean indexed, Duration cost) {
    return new WarmupProgress(
        searches + more, indexedSearches + (indexed ? more : 0), cpu.plus(cost));
  }

  /**
   * Returns true if more searches, before or after most vectors are indexed, are worth their cost.
   */
  boolean needs(boolean indexed) {
    return indexed
        ? (searches < SEARCHES || indexedSearches < INDEXED_SEARCHES) && cpu.compareTo(MAX_CPU) < 0
        : searches < SEARCHES && cpu.compareTo(MAX_CPU_WITHOUT_INDEX) < 0;
  }

  boolean isComplete() {
    return !needs(true);
  }
}
