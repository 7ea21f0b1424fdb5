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

  /** Enough for the optimizing compiler to reach the code that runs once per request. */
  static final long SEARCHES = Long.getLong("w.n", 16_000);

  /** Enough for the code of an index, which runs in loops. */
  static final long INDEXED_SEARCHES = Long.getLong("w.i", 2_000);

  /** Leaves room below the documented 20 s for compilations that are still queued. */
  static final Duration MAX_CPU = Duration.ofSeconds(Long.getLong("w.cpu", 17));

  /** The part of the CPU time that may be spent while most vectors are unindexed. */
  static final Duration MAX_CPU_WITHOUT_INDEX = Duration.ofSeconds(Long.getLong("w.cpu0", 12));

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
