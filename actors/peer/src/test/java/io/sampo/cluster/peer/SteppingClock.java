package io.sampo.cluster.peer;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/** A wall clock that a test can set wrong, while its monotonic time follows the true clock. */
final class SteppingClock implements InstantSource {
  private final InstantSource truth;
  private final AtomicLong errorMillis = new AtomicLong();

  SteppingClock(InstantSource truth) {
    this.truth = truth;
  }

  void setError(Duration error) {
    errorMillis.set(error.toMillis());
  }

  long monotonicMillis() {
    return truth.millis();
  }

  @Override
  public Instant instant() {
    return truth.instant().plusMillis(errorMillis.get());
  }
}
