package io.sampo.node.warmup;

import java.time.Duration;

/**
 * Tracks the requests and CPU time of the JIT warm-up, and decides what it still needs.
 *
 * @param searches all searches so far, including those of clients
 * @param indexedSearches the searches that ran after most vectors were indexed
 * @param writes all updates so far, including those of clients
 * @param cpu the CPU time that the warm-up has cost
 * @param writeCpu the part of that time that went into writes
 */
record WarmupProgress(
    long searches, long indexedSearches, long writes, Duration cpu, Duration writeCpu) {
  static final WarmupProgress NONE = new WarmupProgress(0, 0, 0, Duration.ZERO, Duration.ZERO);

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

  static final long WRITES = 20_000;

  /** Searches leave this much to writes, which is enough to take them out of the interpreter. */
  static final Duration MIN_WRITE_CPU = Duration.ofSeconds(3);

  /**
   * Writes leave the rest to searches, which on a new node come later. By then the servers, which
   * are most of their code, have been compiled.
   */
  static final Duration MAX_WRITE_CPU = Duration.ofSeconds(12);

  WarmupProgress plus(long more, boolean indexed, Duration cost) {
    return new WarmupProgress(
        searches + more, indexedSearches + (indexed ? more : 0), writes, cpu.plus(cost), writeCpu);
  }

  WarmupProgress plusWrites(long more, Duration cost) {
    return new WarmupProgress(
        searches, indexedSearches, writes + more, cpu.plus(cost), writeCpu.plus(cost));
  }

  /**
   * Returns true if the warm-up should run more searches.
   *
   * @param indexed whether most vectors are indexed
   */
  boolean needs(boolean indexed) {
    var owed = MIN_WRITE_CPU.minus(writeCpu);
    var spent = writes < WRITES && owed.isPositive() ? cpu.plus(owed) : cpu;
    return indexed
        ? (searches < SEARCHES || indexedSearches < INDEXED_SEARCHES)
            && spent.compareTo(MAX_CPU) < 0
        : searches < SEARCHES && spent.compareTo(MAX_CPU_WITHOUT_INDEX) < 0;
  }

  boolean needsWrites() {
    return writes < WRITES && writeCpu.compareTo(MAX_WRITE_CPU) < 0 && cpu.compareTo(MAX_CPU) < 0;
  }

  boolean isComplete() {
    return !needs(true) && !needsWrites();
  }
}
