package io.sampo.runtime;

import java.time.Duration;

/**
 * Pauses between attempts, which double from {@code first} up to {@code max}. They have no jitter,
 * so that a simulation's seed always gives the same run.
 */
public record Backoff(Duration first, Duration max) {
  public Backoff {
    if (!first.isPositive() || max.compareTo(first) < 0) {
      throw new IllegalArgumentException("no backoff from %s to %s".formatted(first, max));
    }
  }

  public static Backoff ofMillis(long first, long max) {
    return new Backoff(Duration.ofMillis(first), Duration.ofMillis(max));
  }

  /**
   * Returns the pause that follows {@code last}, for a caller that keeps its last pause instead of
   * a count of failures. All values have the same unit, and {@code last} is 0 before the first
   * pause.
   */
  public static long next(long last, long first, long max) {
    return last > max / 2 ? max : Math.max(first, 2 * last);
  }

  /** Returns the pause after this many failures in a row: {@code first} after one or none. */
  public Duration after(int failures) {
    var pause = first;
    for (int failure = 1; failure < failures && pause.compareTo(max) < 0; failure++) {
      pause = pause.multipliedBy(2);
    }
    return pause.compareTo(max) < 0 ? pause : max;
  }
}
