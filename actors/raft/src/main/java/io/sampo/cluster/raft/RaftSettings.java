package io.sampo.cluster.raft;

import java.time.Duration;

/**
 * The configurable Raft parameters.
 *
 * @param leaderTimeout the time without contact after which a follower starts an election and a
 *     leader steps down, from 100 ms to 60 s. It should be equal on all members; otherwise the
 *     longest value takes effect
 * @param compactEntries entries between snapshots; 0 means the maximum of about a million
 */
public record RaftSettings(Duration leaderTimeout, int compactEntries) {
  private static final Duration MIN_LEADER_TIMEOUT = Duration.ofMillis(100);
  private static final Duration MAX_LEADER_TIMEOUT = Duration.ofSeconds(60);

  /**
   * The maximum number of log entries between Raft snapshots. At this limit, the preallocated
   * in-memory log takes 4 MiB.
   */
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

  MicroRaftTimeConverter timing() {
    return MicroRaftTimeConverter.of(leaderTimeout);
  }
}
