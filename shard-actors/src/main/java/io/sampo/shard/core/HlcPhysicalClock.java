package io.sampo.shard.core;

import io.sampo.storage.model.Stamp;
import java.time.Duration;
import java.time.Instant;

/**
 * The physical-time source of a shard's hybrid logical clock (HLC): the wall clock plus an offset.
 * Not thread-safe.
 *
 * <p>The offset is 0 unless the shard holds a timestamp from the far future. That would reduce the
 * HLC to a mere counter: after a partition the replica with more writes would win, and no tombstone
 * would expire. The offset is then the least multiple of {@link #ERA_MILLIS} that lifts the clock
 * above that timestamp. Every replica derives the same offset from its data, without coordination
 * and across restarts.
 */
public final class HlcPhysicalClock {
  /**
   * When a shard holds a timestamp from the far future, its clock is moved ahead by a multiple of
   * this step. The step is about 8.7 years, longer than any shard stays idle, and the timestamp
   * range has room for 500 steps.
   */
  static final long ERA_MILLIS = 1L << 38;

  /** How far a timestamp may be ahead of the wall clock before an offset is added to the clock. */
  static final Duration TOLERANCE = Duration.ofMinutes(10);

  /**
   * Minimum time between increases of the clock offset, so that two peers with disagreeing clocks
   * cannot exhaust the timestamp range.
   */
  static final Duration MIN_ERA_AGE = Duration.ofMinutes(1);

  /**
   * The grace period after the hybrid logical clock jumps forward. Writes with timestamps from
   * before the jump may still arrive during this period.
   */
  static final Duration SETTLING = Duration.ofMinutes(10);

  private static final long MAX_MILLIS = (Long.MAX_VALUE >> Stamp.COUNTER_BITS) - ERA_MILLIS;

  private long shiftMillis;
  private long settledShiftMillis;
  private long raisedAtMillis;

  /**
   * Returns the offset to add to the wall clock so that new timestamps exceed {@code latestHlt}.
   * The offset is 0 unless that timestamp is far in the future.
   */
  public static long shiftMillis(long latestHlt, long nowMillis) {
    long aheadMillis = (latestHlt >> Stamp.COUNTER_BITS) - nowMillis - TOLERANCE.toMillis();
    if (aheadMillis <= 0) {
      return 0;
    }
    long shift = Math.ceilDiv(aheadMillis, ERA_MILLIS) * ERA_MILLIS;
    return nowMillis + shift <= MAX_MILLIS ? shift : 0;
  }

  /** Returns the wall clock time at which a timestamp was made. */
  public static Instant timeOf(long hlt, Instant now) {
    return Instant.ofEpochMilli((hlt >> Stamp.COUNTER_BITS) - shiftMillis(hlt, now.toEpochMilli()));
  }

  /**
   * Returns the physical time for a new write's timestamp. This is the wall clock time, plus an
   * offset if {@code latestHlt} is far in the future.
   */
  public long forWrites(long latestHlt, long nowMillis) {
    follow(latestHlt, nowMillis);
    return nowMillis + shiftMillis;
  }

  /**
   * Returns the current time for deciding which tombstones have expired. When the shard's clock
   * jumps ahead, this time follows only after a delay, so that in-flight writes can still arrive.
   */
  public long forTombstones(long latestHlt, long nowMillis) {
    follow(latestHlt, nowMillis);
    if (nowMillis - raisedAtMillis >= SETTLING.toMillis()) {
      settledShiftMillis = shiftMillis;
    }
    return nowMillis + Math.min(settledShiftMillis, shiftMillis);
  }

  public boolean isShifted() {
    return shiftMillis > 0;
  }

  private void follow(long latestHlt, long nowMillis) {
    long wanted = shiftMillis(latestHlt, nowMillis);
    if (wanted <= shiftMillis) {
      shiftMillis = wanted;
    } else if (!isShifted() || Math.abs(nowMillis - raisedAtMillis) >= MIN_ERA_AGE.toMillis()) {
      shiftMillis = wanted;
      raisedAtMillis = nowMillis;
    }
  }
}
