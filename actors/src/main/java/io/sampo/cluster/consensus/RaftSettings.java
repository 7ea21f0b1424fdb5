package io.sampo.cluster.consensus;

import java.time.Duration;

/**
 * The configurable Raft parameters.
 *
 * @param silenceLimit the leader timeout, 100 ms to 60 s: a follower starts an election and a
 *     leader without quorum steps down after this long. Should be equal on all members; otherwise
 *     the longest dominates
 * @param compactEntries entries between snapshots; 0 means the maximum of about a million
 */
public record RaftSettings(Duration silenceLimit, int compactEntries) {
  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration LONGEST = Duration.ofSeconds(60);

  /**
   * Maximum snapshot interval. The in-memory log is preallocated, which takes 4 MiB at this size.
   */
  static final int MAX_COMPACT_ENTRIES = 1 << 20;

  public RaftSettings {
    if (silenceLimit.compareTo(SHORTEST) < 0 || silenceLimit.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "silence limit %s is not within %s and %s".formatted(silenceLimit, SHORTEST, LONGEST));
    }
    if (compactEntries < 0 || compactEntries > MAX_COMPACT_ENTRIES) {
      throw new IllegalArgumentException(
          "compact entries %d is not within 0 and %d"
              .formatted(compactEntries, MAX_COMPACT_ENTRIES));
    }
  }

  Pace pace() {
    return Pace.of(silenceLimit);
  }
}
