package io.sampo.fault.operator;

import io.sampo.harness.Workers;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * A client that sends one request again and again. A <i>wait</i> lasts from a first attempt until
 * the next success, so it includes failures and retries.
 */
final class WaitProbe implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Workers workers = new Workers();
  private long waitingSinceNanos = System.nanoTime();
  private volatile long longestNanos;
  private volatile long succeededFromNanos = System.nanoTime();

  /** Starts the client. */
  WaitProbe(BooleanSupplier request) {
    workers.repeat(PAUSE, _ -> attempt(request));
  }

  private void attempt(BooleanSupplier request) {
    if (request.getAsBoolean()) {
      longestNanos = Math.max(longestNanos, System.nanoTime() - waitingSinceNanos);
      succeededFromNanos = waitingSinceNanos;
      waitingSinceNanos = System.nanoTime() + PAUSE.toNanos();
    }
  }

  /** Returns whether a wait has begun after a time, and has ended. */
  boolean hasSucceededSince(long nanos) {
    return succeededFromNanos - nanos > 0;
  }

  Duration longestWait() {
    return Duration.ofNanos(longestNanos);
  }

  @Override
  public void close() {
    workers.close();
  }
}
