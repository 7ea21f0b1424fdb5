package io.sampo.fault.operator;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * A client that sends one request again and again. A <i>wait</i> lasts from a first attempt until
 * the next success, so it includes failures and retries.
 */
final class WaitProbe implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final BooleanSupplier request;
  private volatile boolean closed;
  private volatile long longestNanos;
  private volatile long succeededFromNanos = System.nanoTime();

  private WaitProbe(BooleanSupplier request) {
    this.request = request;
  }

  static WaitProbe start(BooleanSupplier request) {
    var probe = new WaitProbe(request);
    Thread.startVirtualThread(probe::work);
    return probe;
  }

  private void work() {
    long from = System.nanoTime();
    while (!closed) {
      boolean isOk = request.getAsBoolean();
      if (isOk) {
        longestNanos = Math.max(longestNanos, System.nanoTime() - from);
        succeededFromNanos = from;
      }
      Patience.pause(PAUSE);
      from = isOk ? System.nanoTime() : from;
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
    closed = true;
  }
}
