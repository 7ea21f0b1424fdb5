package io.sampo.cluster.wire;

import java.time.Duration;

/**
 * Times the pings to a peer that sends this one no heartbeats. The silence of such a peer means
 * nothing until it has been pinged. Thread-safe.
 */
final class PingSchedule {
  private static final Duration INTERVAL = Duration.ofMillis(200);

  /** After this long without a ping, earlier unanswered ones no longer count. */
  private static final Duration EXPIRY = Duration.ofSeconds(1);

  private boolean pinged;
  private long firstNanos;
  private long lastNanos;

  /** Returns true if a ping must be sent now; {@code heardNanos} is the last contact. */
  synchronized boolean takeDue(long heardNanos, long nowNanos) {
    if (nowNanos - heardNanos < INTERVAL.toNanos()
        || (pinged && nowNanos - lastNanos < INTERVAL.toNanos())) {
      return false;
    }
    if (!pinged || heardNanos - firstNanos >= 0 || nowNanos - lastNanos > EXPIRY.toNanos()) {
      firstNanos = nowNanos;
    }
    pinged = true;
    lastNanos = nowNanos;
    return true;
  }

  /** Returns the time of the first unanswered ping, or of the last contact if there is none. */
  synchronized long silentSinceNanos(long heardNanos) {
    return pinged && firstNanos - heardNanos > 0 ? firstNanos : heardNanos;
  }
}
