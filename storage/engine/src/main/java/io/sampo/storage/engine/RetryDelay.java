package io.sampo.storage.engine;

import io.sampo.runtime.Backoff;
import java.time.Instant;
import java.time.InstantSource;

/** The pause after failed work, which doubles from a second to a minute. Thread-safe. */
final class RetryDelay {
  private static final long MAX_SECONDS = 60;

  private final InstantSource clock;
  private Instant failedAt = Instant.EPOCH;
  private long seconds;

  RetryDelay(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void recordAttempt(boolean succeeded) {
    if (succeeded) {
      seconds = 0;
    } else {
      failedAt = clock.instant();
      seconds = Backoff.next(seconds, 1, MAX_SECONDS);
    }
  }

  /** Returns true if the work may run. A clock that was set back ends the pause. */
  synchronized boolean hasElapsed() {
    if (seconds == 0) {
      return true;
    }
    var now = clock.instant();
    return now.isBefore(failedAt) || !now.isBefore(failedAt.plusSeconds(seconds));
  }
}
