package io.sampo.runtime;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The wall clock by which a node dates history, and the only judge of that history's age.
 * Thread-safe.
 *
 * <p>The difference of two dates is no age, because the clock may have stepped between them. The
 * clock therefore keeps a {@link ClockHistory}, from which it derives a <i>horizon</i> for each
 * period. Invariant: nothing that was dated within the last period of elapsed time has a date
 * before the horizon. A step thus delays an expiry by at most the smaller of its size and the
 * period, and never hastens one.
 */
public final class ClusterClock implements InstantSource {
  /** How far the clocks of peers may differ. NTP keeps them much closer. */
  public static final Duration MAX_SKEW = Duration.ofSeconds(10);

  /** A reading that took longer was interrupted, and could look like a step. */
  private static final long MAX_READING_MILLIS = 200;

  private static final int MAX_READINGS = 3;

  private final InstantSource wall;
  private final LongSupplier monotonicMillis;
  private final long originMillis;
  private ClockHistory history;

  /** The wall clock and the elapsed time at one instant. */
  public record Reading(long millis, long elapsedMillis) {
    /** Returns how far the clock has stepped forward since an earlier reading. */
    public long stepSince(Reading earlier) {
      return (millis - earlier.millis) - (elapsedMillis - earlier.elapsedMillis);
    }
  }

  /** Creates a clock that continues the history of the node's earlier runs. */
  public ClusterClock(InstantSource wall, LongSupplier monotonicMillis, ClockHistory history) {
    this.wall = wall;
    this.monotonicMillis = monotonicMillis;
    this.history = history;
    originMillis = monotonicMillis.getAsLong() - history.elapsedMillis();
  }

  /** Returns a clock for which every change of {@code wall} is time that has passed. */
  public static ClusterClock trusting(InstantSource wall) {
    return new ClusterClock(wall, wall::millis, ClockHistory.EMPTY);
  }

  /** Reads the clock, and notes any step. */
  public synchronized Reading read() {
    for (int attempt = 1; ; attempt++) {
      long before = monotonicMillis.getAsLong();
      long millis = wall.millis();
      long after = monotonicMillis.getAsLong();
      if (after - before <= MAX_READING_MILLIS || attempt == MAX_READINGS) {
        history = history.with(after - originMillis, millis);
        return new Reading(millis, after - originMillis);
      }
    }
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(read().millis());
  }

  /** Returns the date before which everything is certainly older than the period. */
  public synchronized long horizonMillis(Duration period) {
    long now = read().millis();
    long periodMillis = millis(period);
    return Math.max(0, now - periodMillis - history.leadMillis(periodMillis));
  }

  /** Returns how much of the clock's advance within the last period is due to steps. */
  public synchronized long leadMillis(Duration period) {
    var _ = read();
    return history.leadMillis(millis(period));
  }

  /** Returns the distance between the clock's extreme settings within the last period. */
  public synchronized long spreadMillis(Duration period) {
    return leadMillis(period) + history.lagMillis(millis(period));
  }

  /**
   * Returns true if a date is so far in the future that it cannot stem from the last period. A
   * clock that ran ahead before then has given it.
   */
  public synchronized boolean isFromEarlierSetting(long dateMillis, Duration period) {
    long now = read().millis();
    long periodMillis = millis(period);
    return hasRunFor(period)
        && dateMillis - now - history.lagMillis(periodMillis) > periodMillis + MAX_SKEW.toMillis();
  }

  /** Returns true if the history covers the period. Before, a wrong clock can go unnoticed. */
  public boolean hasRunFor(Duration period) {
    return read().elapsedMillis() >= millis(period);
  }

  /** Returns the history up to now. */
  public synchronized ClockHistory history() {
    var _ = read();
    return history;
  }

  /** Limits a period so that sums with dates cannot overflow. */
  private static long millis(Duration period) {
    return period.toSeconds() > Long.MAX_VALUE / 4_000 ? Long.MAX_VALUE / 4 : period.toMillis();
  }
}
