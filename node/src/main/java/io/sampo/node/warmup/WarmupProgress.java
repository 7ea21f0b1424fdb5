package io.sampo.node.warmup;

import java.time.Duration;

/**
 * Tracks the searches and CPU time of the JIT warm-up, and decides when it is complete.
 *
 * @param searches all searches so far, including those of clients
 * @param indexedSearches the searches that ran after most vectors were indexed
 * @param cpu the CPU time that the warm-up has cost
 */
record WarmupProgress(long searches, long indexedSearches, Duration cpu) {
  static final WarmupProgress NONE = new WarmupProgress(0, 0, Duration.ZERO);

  /**
   * The total number of warm-up searches. This is enough for the JIT to optimize code that runs
   * only once per request.
   */
  static final long SEARCHES = 20_000;

  /**
   * The number of warm-up searches that must run on a fully built index. Few are needed, because
   * the index's inner loops become hot much sooner than per-request code.
   */
  static final long INDEXED_SEARCHES = 2_000;

  /**
   * The CPU time after which the JIT warm-up stops. The documentation promises at most 20 s; the
   * margin covers compilations that are still queued.
   */
  static final Duration MAX_CPU = Duration.ofSeconds(19);

  /** The part of the warm-up's CPU budget that may be spent before most vectors are indexed. */
  static final Duration MAX_CPU_WITHOUT_INDEX = Duration.ofSeconds(17);

  WarmupProgress plus(long more, boolean indexed, Duration cost) {
    return new WarmupProgress(
        searches + more, indexedSearches + (indexed ? more : 0), cpu.plus(cost));
  }

  /**
   * Returns true if the warm-up should run more searches.
   *
   * @param indexed whether most vectors are indexed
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
