package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Waits until a replica that has received points has built their vector indexes. Each poll also
 * starts a build that is due, which would otherwise wait up to two minutes while clients write.
 */
record IndexingWaiter(ShardTransport peers, Catalog catalog, Scheduler scheduler) {
  private static final Duration TIMEOUT = Duration.ofHours(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(200);

  /** Also completes if the replica does not respond or index, and after {@link #TIMEOUT}. */
  CompletionStage<Void> await(PeerId peer, ReplicaId replica) {
    var entry = catalog.state().collection(replica.collection()).orElse(null);
    if (entry == null) {
      return CompletableFuture.completedFuture(null);
    }
    var params = entry.config().params();
    int vectors = params.vectors().byName().size() + params.sparseVectors().size();
    var done = new CompletableFuture<Void>();
    poll(peer, replica, vectors, Long.MAX_VALUE, done);
    return scheduler.within(TIMEOUT, done).exceptionally(_ -> null);
  }

  /**
   * Polls until the replica has indexed as many vectors as its points could have when polling
   * began. Newer points are ignored; otherwise continuous writes could keep the wait from ending.
   */
  private void poll(
      PeerId peer, ReplicaId replica, int perPoint, long wanted, CompletableFuture<Void> done) {
    peers
        .ask(peer, replica, new ReadRequest.GetStats(true), "Transfer", REQUEST_TIMEOUT)
        .whenComplete((stats, failure) -> {
          if (!done.isDone()
              && failure == null
              && mayIndex(replica)
              && stats.status() == CollectionInfo.Status.YELLOW
              && stats.indexedVectors() < wanted) {
            long held = Math.min(wanted, (stats.points() + stats.deferred()) * perPoint);
            scheduler.later(POLL, () -> poll(peer, replica, perPoint, held, done));
          } else {
            done.complete(null);
          }
        });
  }

  /** A replica stays yellow if its optimizers are switched off after they have run. */
  private boolean mayIndex(ReplicaId replica) {
    return catalog
        .state()
        .collection(replica.collection())
        .filter(entry -> entry.config().optimizers().hasThreads())
        .isPresent();
  }
}
