package io.sampo.cluster.placement.balance;

import java.time.Duration;

/**
 * The time that a peer or replica has been out of service, across its attempts to return. Not
 * thread-safe.
 *
 * <p>An <i>attempt</i> lasts until a <i>setback</i>: the peer fails again, or the recovery does.
 * The <i>lost time</i> is the time up to the last setback, without the longest attempt. So a start
 * or recovery of any length costs nothing, even if it is interrupted once, while a crash loop costs
 * nearly all of its time.
 */
final class Outage {
  /** An attempt shows progress once it has lasted this many times as long as any that failed. */
  private static final int PROGRESS_FACTOR = 2;

  private long beganNanos;
  private long setbackNanos;
  private long attemptNanos;
  private long longestAttemptNanos;

  Outage(long nowNanos) {
    beganNanos = nowNanos;
    setbackNanos = nowNanos;
  }

  /** Records that the current attempt goes on, or that there is none. */
  void observe(boolean isAttempting, long nowNanos) {
    if (!isAttempting) {
      longestAttemptNanos = Math.max(longestAttemptNanos, attemptNanos);
      setbackNanos = nowNanos;
    }
    attemptNanos = nowNanos - setbackNanos;
  }

  /** Adds lost time from before this process has started. */
  void backdate(Duration time) {
    beganNanos -= time.toNanos();
  }

  Duration attemptTime() {
    return Duration.ofNanos(attemptNanos);
  }

  Duration lostTime() {
    return Duration.ofNanos(setbackNanos - beganNanos - longestAttemptNanos);
  }

  /** Returns true if the grace period is used up, and the current attempt shows no progress. */
  boolean isOverdue(Duration grace) {
    return lostTime().compareTo(grace) >= 0
        && attemptNanos <= PROGRESS_FACTOR * longestAttemptNanos;
  }
}
