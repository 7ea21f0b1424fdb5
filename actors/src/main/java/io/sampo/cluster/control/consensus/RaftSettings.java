package io.sampo.cluster.control.consensus;

import java.time.Duration;

/**
 * The configurable Raft parameters.
 *
 * @param leaderTimeout the leader timeout, 100 ms to 60 s: a follower starts an election and a
 *     leader without quorum steps down after this long. Should be equal on all members; otherwise
 *     the longest dominates
 * @param compactEntries entries between snapshots; 0 means the maximum of about a million
 */
public record RaftSettings(Duration leaderTimeout, int compactEntries) {
  private static final Duration MIN_LEADER_TIMEOUT = Duration.ofMillis(100);
  private static final Duration MAX_LEADER_TIMEOUT = Duration.ofSeconds(60);

  /** The most entries between snapshots. The preallocated in-memory log then takes 4 MiB. */
  static final int MAX_COMPACT_ENTRIES = 1 << 20;

  public RaftSettings {
    if (leaderTimeout.compareTo(MIN_LEADER_TIMEOUT) < 0
        || leaderTimeout.compareTo(MAX_LEADER_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "silence limit %s is not within %s and %s"
              .formatted(leaderTimeout, MIN_LEADER_TIMEOUT, MAX_LEADER_TIMEOUT));
    }
    if (compactEntries < 0 || compactEntries > MAX_COMPACT_ENTRIES) {
      throw new IllegalArgumentException(
          "compact entries %d is not within 0 and %d"
              .formatted(compactEntries, MAX_COMPACT_ENTRIES));
    }
  }

  RaftTiming timing() {
    return RaftTiming.of(leaderTimeout);
  }
}
