package io.sampo.cluster.raft;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The monotonic clock given to MicroRaft. It is scaled so that it advances by one second per
 * heartbeat interval.
 */
final class MicroRaftClock extends Clock {
  /**
   * The clock's initial value. It is large because MicroRaft expects timestamp 0 to be far in the
   * past.
   */
  private static final long FIRST_MILLIS = 1_000_000_000_000L;

  private final RaftThread thread;
  private final MicroRaftTimeConverter timing;
  private final long beginNanos;

  MicroRaftClock(RaftThread thread, MicroRaftTimeConverter timing) {
    this.thread = thread;
    this.timing = timing;
    this.beginNanos = thread.nanoTime();
  }

  @Override
  public long millis() {
    return FIRST_MILLIS + timing.libraryMillis(thread.nanoTime() - beginNanos);
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    return this;
  }
}
