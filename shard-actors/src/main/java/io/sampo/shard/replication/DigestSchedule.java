package io.sampo.shard.replication;

import io.sampo.shard.model.VersionVector;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When one replica is due to be compared with the others: after it has changed, and once a day.
 * While writes go on the comparison is put off, since it takes their processors. One thread at a
 * time.
 */
final class DigestSchedule {
  /** Leaves time to find a difference within a minute. */
  static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

  /** For what changed without an operation, such as a disk that lies. */
  static final Duration UNCHANGED = Duration.ofDays(1);

  /** What the replica had at the last look. */
  private @Nullable VersionVector seen;

  /** What it had when it was last compared, if all others held the same. */
  private @Nullable VersionVector equal;

  private long comparedNanos;

  /** The last moment at which no comparison was owed. */
  private long settledNanos;

  DigestSchedule(long nowNanos) {
    comparedNanos = nowNanos - UNCHANGED.toNanos();
    settledNanos = nowNanos;
  }

  /** Takes note of what the replica has, and tells whether it is due. */
  boolean look(VersionVector has, long nowNanos) {
    boolean isQuiet = has.equals(seen);
    seen = has;
    if (has.equals(equal) && nowNanos - comparedNanos < UNCHANGED.toNanos()) {
      settledNanos = nowNanos;
      return false;
    }
    return isQuiet || nowNanos - settledNanos >= LONGEST_DELAY.toNanos();
  }

  /** It was compared as it was at the last look. */
  void compared(boolean wasEqual, long nowNanos) {
    equal = wasEqual ? seen : null;
    comparedNanos = nowNanos;
    settledNanos = nowNanos;
  }

  long comparedNanos() {
    return comparedNanos;
  }
}
