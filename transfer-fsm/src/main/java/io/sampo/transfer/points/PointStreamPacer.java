package io.sampo.transfer.points;

import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.transfer.files.TransferRateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Holds a peer's point streams to its transfer rate limit, without blocking. Thread-safe. */
public final class PointStreamPacer {
  private final TransferRateLimiter limiter;
  private final Scheduler scheduler;
  private volatile long resumeNanos;

  public PointStreamPacer(TransferRateLimiter limiter, Scheduler scheduler) {
    this.limiter = limiter;
    this.scheduler = scheduler;
    resumeNanos = scheduler.nanoTime();
  }

  /** Charges a page to the limit, by the approximate size of its vectors and payloads. */
  void sent(List<ReplicatedPoint> page) {
    long bytes =
        page.stream()
            .mapToLong(point -> ResultHeapSizeEstimator.of(point.payload(), point.vectors()))
            .sum();
    resumeNanos = scheduler.nanoTime() + limiter.reserve(bytes);
  }

  /**
   * Completes when the next page may be sent, or just after {@code untilNanos} if that is sooner.
   */
  CompletionStage<Void> awaitTurn(long untilNanos) {
    long now = scheduler.nanoTime();
    long waitNanos = Math.min(resumeNanos - now, untilNanos - now + 1);
    return waitNanos > 0
        ? scheduler.pause(Duration.ofMillis(Math.ceilDiv(waitNanos, 1_000_000)))
        : CompletableFuture.completedFuture(null);
  }
}
