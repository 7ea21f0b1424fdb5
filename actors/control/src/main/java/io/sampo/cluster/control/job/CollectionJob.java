package io.sampo.cluster.control.job;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Background work that the supervisor of a collection runs, on whichever peer hosts that. Its
 * progress is in the catalog, so the next supervisor continues it. No method blocks.
 */
@FunctionalInterface
public interface CollectionJob {
  /** A job's part in one supervisor. It runs on the supervisor's thread. */
  @FunctionalInterface
  interface Worker {
    /**
     * Starts, continues or ends the work as the catalog requires. Called several times a second.
     *
     * @param entry empty if the collection has been deleted
     */
    void advance(Optional<CollectionEntry> entry);
  }

  Worker newWorker(JobHost host);

  /**
   * Returns the collections that need a supervisor for this job, besides those that {@linkplain
   * CollectionEntry#hasPendingWork have pending work}.
   */
  default Set<UUID> dueCollections(CatalogState state) {
    return Set.of();
  }

  /** Returns this job, but idle on this peer until {@code ready} has completed. */
  default CollectionJob after(CompletableFuture<?> ready) {
    var job = this;
    return new CollectionJob() {
      @Override
      public Worker newWorker(JobHost host) {
        var worker = job.newWorker(host);
        return entry -> {
          if (ready.isDone()) {
            worker.advance(entry);
          }
        };
      }

      @Override
      public Set<UUID> dueCollections(CatalogState state) {
        return ready.isDone() ? job.dueCollections(state) : Set.of();
      }
    };
  }
}
