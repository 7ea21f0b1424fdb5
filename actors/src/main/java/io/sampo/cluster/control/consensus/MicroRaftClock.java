package io.sampo.cluster.control.consensus;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** MicroRaft's clock: monotonic, and scaled so that one second is one heartbeat interval. */
final class MicroRaftClock extends Clock {
  /** The clock's start value; large, because MicroRaft takes timestamp 0 to mean long ago. */
  private static final long FIRST_MILLIS = 1_000_000_000_000L;

  private final RaftThread thread;
  private final RaftTiming timing;
  private final long beginNanos;

  MicroRaftClock(RaftThread thread, RaftTiming timing) {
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
