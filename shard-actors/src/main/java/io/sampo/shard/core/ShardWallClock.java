package io.sampo.shard.core;

import java.time.Duration;

/**
 * The physical time in a shard's timestamps: the wall clock, plus a shift if the shard holds a
 * timestamp from the far future. Not thread-safe.
 *
 * <p>New timestamps must exceed all that the replica has seen. Above one from the future they would
 * be a mere counter, so that of two separated replicas the one with more writes would win, and no
 * tombstone would expire. The shift is the least multiple of {@link #ERA_MILLIS} that lifts the
 * clock above that timestamp. All replicas derive the same one from their data, without agreement
 * and across restarts, and their timestamps follow the clock again.
 */
public final class ShardWallClock {
  /** About 8.7 years: longer than a shard stays idle, and a timestamp has room for 500 of them. */
  static final long ERA_MILLIS = 1L << 38;

  /** A timestamp that is ahead by less than this causes no shift; the clock catches up with it. */
  static final Duration TOLERANCE = Duration.ofMinutes(10);

  /**
   * Minimum time between shifts, so that two peers with disagreeing clocks cannot use up the eras.
   */
  static final Duration MIN_ERA_AGE = Duration.ofMinutes(1);

  /** How long writes stamped in the previous era may still be in flight. */
  static final Duration SETTLING = Duration.ofMinutes(10);

  private static final int COUNTER_BITS = 16;
  private static final long MAX_MILLIS = (Long.MAX_VALUE >> COUNTER_BITS) - ERA_MILLIS;

  private long shiftMillis;
  private long settledShiftMillis;
  private long raisedAtMillis;

  /** Returns the shift of a shard with that latest timestamp; 0 for nearly all shards. */
  public static long shiftMillis(long latestHlt, long nowMillis) {
    long aheadMillis = (latestHlt >> COUNTER_BITS) - nowMillis - TOLERANCE.toMillis();
    if (aheadMillis <= 0) {
      return 0;
    }
    long shift = Math.ceilDiv(aheadMillis, ERA_MILLIS) * ERA_MILLIS;
    return nowMillis + shift <= MAX_MILLIS ? shift : 0;
  }

  /** Returns the physical time for a new timestamp. */
  public long forWrites(long latestHlt, long nowMillis) {
    follow(latestHlt, nowMillis);
    return nowMillis + shiftMillis;
  }

  /** Returns the physical time by which tombstones age. It follows a new shift with a delay. */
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
