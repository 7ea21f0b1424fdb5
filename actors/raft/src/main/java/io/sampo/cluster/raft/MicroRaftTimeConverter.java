package io.sampo.cluster.raft;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;

/**
 * Converts between real time and MicroRaft's clock. MicroRaft configures heartbeats in whole
 * seconds, so its clock is scaled to make one of its seconds equal one heartbeat interval. Safety
 * does not depend on timing (Raft thesis §3.9).
 *
 * @param heartbeats heartbeats per leader timeout; enough to tolerate a few losses, since MicroRaft
 *     backs off for two intervals after a lost message
 * @param heartbeatNanos the heartbeat interval
 */
record MicroRaftTimeConverter(int heartbeats, long heartbeatNanos) {
  private static final int MIN_HEARTBEATS = 5;
  private static final long MAX_HEARTBEAT_NANOS = 500_000_000;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final long SECOND_MILLIS = 1_000;

  /**
   * The number of election attempts per leader timeout. Attempts can be frequent, because a vote
   * usually takes only milliseconds. {@link ElectionBackoff} covers slower ones.
   */
  private static final int ELECTIONS_PER_LEADER_TIMEOUT = 8;

  private static final long MAX_ELECTION_MILLIS = 300;

  /** The clock's initial value. MicroRaft expects timestamp 0 to be far in the past. */
  private static final long FIRST_MILLIS = 1_000_000_000_000L;

  static MicroRaftTimeConverter of(Duration silenceLimit) {
    var limit = silenceLimit.toNanos();
    var heartbeats = (int) Math.max(MIN_HEARTBEATS, Math.ceilDiv(limit, MAX_HEARTBEAT_NANOS));
    return new MicroRaftTimeConverter(heartbeats, limit / heartbeats);
  }

  /** Returns a monotonic clock for MicroRaft, which advances by one second per heartbeat. */
  Clock startClock(RaftThread thread) {
    long beginNanos = thread.nanoTime();
    InstantSource scaled =
        () -> Instant.ofEpochMilli(FIRST_MILLIS + libraryMillis(thread.nanoTime() - beginNanos));
    return scaled.withZone(ZoneOffset.UTC);
  }

  /** Converts a duration on MicroRaft's clock to real time. */
  long realNanos(long libraryNanos) {
    return (long) (libraryNanos * ((double) heartbeatNanos / SECOND_NANOS));
  }

  /** Converts a real duration to MicroRaft's clock. */
  long libraryMillis(long realNanos) {
    return realNanos / heartbeatNanos * SECOND_MILLIS
        + realNanos % heartbeatNanos * SECOND_MILLIS / heartbeatNanos;
  }

  /** Returns the election timeout in real milliseconds. */
  long electionMillis() {
    var limitMillis = heartbeats * heartbeatNanos / (SECOND_NANOS / SECOND_MILLIS);
    return Math.clamp(limitMillis / ELECTIONS_PER_LEADER_TIMEOUT, 1, MAX_ELECTION_MILLIS);
  }
}
