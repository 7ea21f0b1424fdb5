package io.sampo.transfer.points;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.transfer.files.TransferRateLimiter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Paces a peer's point streams without blocking: it holds them to the transfer rate limit, and
 * leaves half of the time to reads. Thread-safe.
 */
public final class PointStreamPacer {
  /** Streams yield for this long after a read. */
  private static final Duration RECENT = Duration.ofSeconds(1);

  /** A page that took longer has mainly waited for a disk or a peer, which left the CPUs free. */
  private static final Duration MAX_REST = Duration.ofMillis(200);

  private final TransferRateLimiter limiter;
  private final Scheduler scheduler;
  private final LongSupplier reads;
  private volatile long resumeNanos;
  private long knownReads;
  private long yieldsUntilNanos;

  /** Creates a pacer; {@code reads} counts the reads to which streams must yield. */
  public PointStreamPacer(TransferRateLimiter limiter, Scheduler scheduler, LongSupplier reads) {
    this.reads = reads;
    this.limiter = limiter;
    this.scheduler = scheduler;
    resumeNanos = scheduler.nanoTime();
    yieldsUntilNanos = resumeNanos;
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

  /** Returns true if the peer has served a read recently. */
  synchronized boolean isYielding() {
    long now = scheduler.nanoTime();
    long count = reads.getAsLong();
    if (count != knownReads) {
      knownReads = count;
      yieldsUntilNanos = now + RECENT.toNanos();
    }
    return now - yieldsUntilNanos < 0;
  }

  /** Pauses for as long as the page that began at {@code startNanos} took, if reads are recent. */
  CompletionStage<Void> rest(long startNanos) {
    long nanos = Math.min(scheduler.nanoTime() - startNanos, MAX_REST.toNanos());
    return isYielding()
        ? scheduler.pause(Duration.ofNanos(nanos))
        : CompletableFuture.completedFuture(null);
  }
}
