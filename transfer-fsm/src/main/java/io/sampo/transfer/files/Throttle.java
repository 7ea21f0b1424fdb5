package io.sampo.transfer.files;

import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Keeps what several threads transfer together below a rate. Copies of replicas get it by their
 * age: with equal shares none would be complete before all are.
 */
public final class Throttle {
  /** What may come at once after a pause. */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;

  /** Numbers of the transfers that ask for pieces just now; older ones have lower numbers. */
  private final NavigableSet<Long> asking = new ConcurrentSkipListSet<>();

  /** When all that was taken so far may have been transferred. */
  private long freeNanos;

  /**
   * Nothing is taken yet.
   *
   * @param bytesPerSecond 0 = no limit
   */
  public Throttle(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    freeNanos = nanoTime.getAsLong();
  }

  /** Whether more may be transferred without a wait. */
  synchronized boolean isFree() {
    return freeNanos - nanoTime.getAsLong() <= 0;
  }

  /** Does the work of a transfer, to which younger ones give way meanwhile. */
  boolean during(long transfer, BooleanSupplier work) {
    asking.add(transfer);
    try {
      return work.getAsBoolean();
    } finally {
      asking.remove(transfer);
    }
  }

  /** Whether older transfers leave nothing of the rate to this one. */
  boolean isTakenAhead(long transfer) {
    return asking.lower(transfer) != null && !isFree();
  }

  /** Waits until so much more may be transferred. */
  void take(long bytes) {
    long waitNanos = reserve(bytes);
    if (waitNanos > 0) {
      try {
        TimeUnit.NANOSECONDS.sleep(waitNanos);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** How long to wait before so much more is transferred. */
  synchronized long reserve(long bytes) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    long now = nanoTime.getAsLong();
    if (now - BURST_NANOS - freeNanos > 0) {
      freeNanos = now - BURST_NANOS;
    }
    long waitNanos = freeNanos - now;
    freeNanos += TimeUnit.SECONDS.toNanos(1) * bytes / bytesPerSecond;
    return waitNanos;
  }
}
