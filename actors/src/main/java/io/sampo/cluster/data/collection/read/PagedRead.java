package io.sampo.cluster.data.collection.read;

import io.sampo.cluster.data.collection.api.ResultPage;
import io.sampo.storage.memory.ChildReservation;
import io.sampo.storage.shard.Deadline;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Tracks the timeout and memory of a streamed read. The timeout runs only while the node works on
 * the read, and pauses while a page waits for the client.
 */
public final class PagedRead {
  /** Memory reserved before the response starts, so that later pages rarely wait for memory. */
  private static final long HEADROOM_BYTES = 2 * HitLoader.PAGE_BYTES;

  private volatile Deadline deadline;
  private volatile long remainingNanos;

  public PagedRead(Deadline deadline) {
    this.deadline = deadline.reserving(ChildReservation.buffered(deadline.memory()));
  }

  /** Returns the deadline for work that starts now. */
  public Deadline deadline() {
    return deadline;
  }

  /** Prepares a result for a slow client: reserves memory and stops the timeout between pages. */
  public <T> CompletionStage<ResultPage<T>> stream(ResultPage<T> first) {
    if (first.next() == null) {
      return CompletableFuture.completedFuture(first);
    }
    var memory = deadline.memory();
    return memory
        .growAsync(HEADROOM_BYTES)
        .thenApply(
            _ -> {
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
