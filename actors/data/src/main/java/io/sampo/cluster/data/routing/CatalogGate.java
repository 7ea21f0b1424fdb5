package io.sampo.cluster.data.routing;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Holds work back until this peer has confirmed that its catalog is current. Metadata changes do
 * not wait for a peer that is paused or down, so it may have missed some. Thread-safe.
 */
public record CatalogGate(ClusterMembershipView peers, Scheduler scheduler) {
  private static final Duration POLL = Duration.ofMillis(20);

  /** After these polls (3 s in total), the work uses the local catalog, as in a partition. */
  private static final int MAX_POLLS = 150;

  /** Starts the work, on the caller's thread unless it must wait. */
  public <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> work) {
    return pass(work, MAX_POLLS);
  }

  private <T> CompletionStage<T> pass(Supplier<CompletionStage<T>> work, int polls) {
    return polls > 0 && peers.mayHaveMissedMetadata()
        ? scheduler.pause(POLL).thenCompose(_ -> pass(work, polls - 1))
        : work.get();
  }
}
