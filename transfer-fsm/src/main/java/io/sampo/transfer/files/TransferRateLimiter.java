package io.sampo.transfer.files;

import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A rate limiter shared by the file downloads and point streams of a peer. Older downloads have
 * priority, because splitting the bandwidth equally would make every transfer finish late.
 */
public final class TransferRateLimiter {
  /**
   * Maximum burst after an idle period. A burst may transfer as many bytes as the rate limit allows
   * in this time.
   */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long bytesPerSecond;
  private final LongSupplier nanoTime;

  /** Ids of the transfers that are downloading. Older transfers have lower ids. */
  private final NavigableSet<Long> downloading = new ConcurrentSkipListSet<>();

  /** The earliest {@code nanoTime} at which the rate limit allows more bytes to be transferred. */
  private long freeNanos;

  /** Creates a rate limiter; a limit of 0 disables it. */
  public TransferRateLimiter(long bytesPerSecond, LongSupplier nanoTime) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoTime = nanoTime;
    freeNanos = nanoTime.getAsLong();
  }

  /** Returns true if more bytes can be transferred without waiting. */
  synchronized boolean isFree() {
    return freeNanos - nanoTime.getAsLong() <= 0;
  }

  /**
   * Runs {@code work}. While it runs, {@code transfer} has priority for bandwidth over newer
   * transfers.
   */
  boolean during(long transfer, BooleanSupplier work) {
    downloading.add(transfer);
    try {
      return work.getAsBoolean();
    } finally {
      downloading.remove(transfer);
    }
  }

  /**
   * Returns true if this transfer must wait, because older transfers are using all the allowed
   * bandwidth.
   */
  boolean mustYield(long transfer) {
    return downloading.lower(transfer) != null && !isFree();
  }

  /** Blocks until {@code bytes} may be transferred. */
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

  /** Reserves {@code bytes}, and returns the nanoseconds to wait before transferring them. */
  public synchronized long reserve(long bytes) {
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
