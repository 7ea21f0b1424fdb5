package io.sampo.cluster.data.read;

import io.sampo.cluster.api.points.ResultPage;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.shard.Deadline;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tracks the timeout and memory of a streamed read. The timeout runs only while the node works on
 * the read, and pauses while a page waits for the client.
 */
final class StreamingReadResourceTracker {
  /** Memory reserved before the response starts, so that later pages rarely wait for memory. */
  private static final long HEADROOM_BYTES = 2 * HitPayloadAndVectorLoader.PAGE_BYTES;

  private volatile Deadline deadline;
  private volatile long remainingNanos;

  StreamingReadResourceTracker(Deadline deadline) {
    this.deadline = deadline.reserving(ChildMemoryReservation.buffered(deadline.memory()));
  }

  /**
   * Returns the deadline for the next step of the read, based on the unused part of its timeout.
   */
  Deadline deadline() {
    return deadline;
  }

  /**
   * Wraps a paged result for streaming to a client. Reserves memory for later pages, and pauses the
   * request timeout while the client consumes each page.
   */
  <T> CompletionStage<ResultPage<T>> stream(ResultPage<T> first) {
    if (first.next() == null) {
      return CompletableFuture.completedFuture(first);
    }
    var memory = deadline.memory();
    return memory
        .growAsync(HEADROOM_BYTES)
        .thenApply(_ -> {
          memory.shrink(HEADROOM_BYTES);
          remainingNanos = deadline.remainingNanos();
          return first.intercept(this::resume);
        });
  }

  private <T> CompletionStage<T> resume(Supplier<CompletionStage<T>> load) {
    deadline = deadline.postponed(remainingNanos - deadline.remainingNanos());
    return load.get().whenComplete((_, _) -> remainingNanos = deadline.remainingNanos());
  }
}
