package io.sampo.shard.replication;

import io.sampo.shard.model.VersionVector;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a replica is compared with the others: after it has changed, and once a day. Ongoing
 * writes postpone the comparison, because it competes with them for CPU. Not thread-safe.
 */
final class DigestComparisonSchedule {
  /** How long ongoing writes may postpone a digest comparison. */
  static final Duration MAX_DELAY = Duration.ofSeconds(30);

  /** Interval between digest comparisons of unchanged replicas, to detect silent corruption. */
  static final Duration UNCHANGED = Duration.ofDays(1);

  private @Nullable VersionVector seen;

  /**
   * The replica's version vector at the last digest comparison, or null if that comparison found a
   * difference.
   */
  private @Nullable VersionVector equal;

  private long comparedNanos;

  /**
   * The most recent time at which no digest comparison was pending. The limit on postponing a
   * comparison is measured from this time.
   */
  private long settledNanos;

  DigestComparisonSchedule(long nowNanos) {
    comparedNanos = nowNanos - UNCHANGED.toNanos();
    settledNanos = nowNanos;
  }

  /** Records the current version vector, and returns true if a comparison is due. */
  boolean isDue(VersionVector has, long nowNanos) {
    boolean isQuiet = has.equals(seen);
    seen = has;
    if (has.equals(equal) && nowNanos - comparedNanos < UNCHANGED.toNanos()) {
      settledNanos = nowNanos;
      return false;
    }
    return isQuiet || nowNanos - settledNanos >= MAX_DELAY.toNanos();
  }

  /** Records that a digest comparison has finished, and whether all replicas were equal. */
  void compared(boolean wasEqual, long nowNanos) {
    equal = wasEqual ? seen : null;
    comparedNanos = nowNanos;
    settledNanos = nowNanos;
  }

  /** Postpones the next comparison as if one had just found all replicas equal. */
  void assumeEqual(VersionVector has, long nowNanos) {
    seen = has;
    compared(true, nowNanos);
  }

  long comparedNanos() {
    return comparedNanos;
  }
}
