package io.sampo.cluster.operations.snapshot.changes;

import java.time.Duration;

/**
 * Decides when a chain needs a new base, and what it may forget. Its pauses are multiples of the
 * interval between chunks; the comments give them for the default of five seconds.
 */
record ArchivePolicy(Duration interval) {
  /** Replaying less than this takes seconds, however small the base is. */
  static final long MIN_REPLAY_BYTES = 64L << 20;

  private static final Duration MAX_BASE_AGE = Duration.ofDays(1);

  /**
   * What a restore would have to add to the newest base.
   *
   * @param isReshaped true if shards, vectors or payload indexes differ, so that it could not use
   *     the base's files as they are
   */
  record Backlog(long bytes, boolean isReshaped) {}

  /** One minute: between checks of the retention, and at least between bases. */
  Duration upkeepPause() {
    return interval.multipliedBy(12);
  }

  /** Five minutes: the most frequent bases that a short retention or a new shape causes. */
  Duration minBaseAge() {
    return interval.multipliedBy(60);
  }

  boolean needsBase(Chain chain, Backlog backlog, long nowMillis) {
    var base = chain.newestBase().orElse(null);
    if (base == null) {
      return true;
    }
    long age = Math.abs(nowMillis - base.capturedMillis());
    if (backlog.bytes() >= Math.max(MIN_REPLAY_BYTES, base.sizeBytes() / 2)) {
      return age >= upkeepPause().toMillis();
    }
    // Chunks expire only up to a base, so a short retention needs more of them.
    long maxAge = Math.min(chain.retainSec(), MAX_BASE_AGE.toSeconds()) * 1000;
    return age >= minBaseAge().toMillis()
        && (backlog.isReshaped() || (backlog.bytes() > 0 && age >= maxAge));
  }

  /** Returns the earliest moment that must stay restorable. */
  static long horizon(Chain chain, long nowMillis) {
    return nowMillis - Math.min(chain.retainSec(), nowMillis / 1000) * 1000;
  }

  static boolean isExpired(Chain chain, long nowMillis) {
    var end = chain.end();
    return end != null && end.millis() < horizon(chain, nowMillis);
  }

  /** Returns the chain without what no moment since the horizon needs. */
  static Chain trim(Chain chain, long nowMillis) {
    return chain
        .baseAt(horizon(chain, nowMillis))
        .map(
            oldest ->
                chain.retaining(
                    oldest.chunk(),
                    chain.bases().subList(chain.bases().indexOf(oldest), chain.bases().size())))
        .orElse(chain);
  }
}
