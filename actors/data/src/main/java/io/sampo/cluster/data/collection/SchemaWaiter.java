package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.SchemaProgress;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.UpdateResult.Status;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Observes how the replicas on all live peers catch up with the catalog. Thread-safe. */
public record SchemaWaiter(
    Catalog catalog,
    PeerId self,
    ReplicaRegistry replicas,
    RemoteShardClient others,
    ClusterMembershipView peers,
    Scheduler scheduler,
    Executor executor) {
  /** Bounds a wait without a timeout. A payload index of a large shard can take minutes. */
  private static final Duration MAX_WAIT = Duration.ofHours(1);

  /**
   * Without {@code wait}, a small collection still has the change for the client's next request.
   */
  private static final Duration COURTESY_WAIT = Duration.ofMillis(100);

  private static final Duration FIRST_PAUSE = Duration.ofMillis(2);
  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  /** Each pause is a tenth longer, so a response follows the change by a tenth of its duration. */
  private static final int PAUSE_DIVISOR = 10;

  /** A peer that fails this often is not waited for. It catches up before it serves again. */
  private static final int MAX_FAILURES = 3;

  /** Returns true if a replica on a live peer is outdated. A peer that fails does not count. */
  CompletionStage<Boolean> findOutdated(CollectionEntry entry) {
    return all(entry, peer -> progress(peer, entry.uuid(), 0).exceptionally(_ -> 0L))
        .thenApply(results -> results.contains(SchemaProgress.OUTDATED));
  }

  /** Waits until the replicas have this peer's catalog. */
  CompletionStage<UpdateResult> await(CollectionEntry entry, WriteOptions options) {
    if (entry.shards().isEmpty()) {
      return CompletableFuture.completedFuture(new UpdateResult(null, Status.ACKNOWLEDGED));
    }
    long index = catalog.state().index();
    var limit =
        options.await() ? Objects.requireNonNullElse(options.timeout(), MAX_WAIT) : COURTESY_WAIT;
    long endNanos = scheduler.nanoTime() + limit.toNanos();
    return all(
            entry,
            peer -> {
              var poll = new Poll(peer, entry.uuid(), index, endNanos, new CompletableFuture<>());
              poll(poll, FIRST_PAUSE, 0);
              return poll.done();
            })
        .thenApply(results ->
            new UpdateResult(results.stream().reduce(0L, Math::max), status(results, options)));
  }

  private static Status status(List<Long> results, WriteOptions options) {
    if (!options.await()) {
      return Status.ACKNOWLEDGED;
    }
    return results.contains(SchemaProgress.OUTDATED) ? Status.WAIT_TIMEOUT : Status.COMPLETED;
  }

  private record Poll(
      PeerId peer, UUID collection, long index, long endNanos, CompletableFuture<Long> done) {}

  private void poll(Poll poll, Duration pause, int failures) {
    progress(poll.peer(), poll.collection(), poll.index())
        .whenComplete((result, failure) -> {
          int failed = failure == null ? 0 : failures + 1;
          if (failure == null && result != SchemaProgress.OUTDATED) {
            poll.done().complete(result);
          } else if (failed == MAX_FAILURES || !peers.allows(PeerUse.WORK, poll.peer())) {
            poll.done().complete(0L);
          } else if (scheduler.nanoTime() - poll.endNanos() >= 0 || isStuck(poll, pause)) {
            poll.done().complete(SchemaProgress.OUTDATED);
          } else {
            var next =
                pause.compareTo(MAX_PAUSE) < 0 ? pause.plus(pause.dividedBy(PAUSE_DIVISOR)) : pause;
            scheduler.pause(pause).thenRun(() -> poll(poll, next, failed));
          }
        });
  }

  /** A full peer may have no room for the change, so it gets only the first, quick polls. */
  private boolean isStuck(Poll poll, Duration pause) {
    return pause.compareTo(MAX_PAUSE) >= 0
        && peers.health(poll.peer()).disk() == PeerHealth.Disk.FULL;
  }

  private CompletionStage<List<Long>> all(
      CollectionEntry entry, Function<PeerId, CompletionStage<Long>> request) {
    var results =
        entry.replicasByPeer().keySet().stream()
            .map(PeerId::new)
            .filter(peer -> peers.allows(PeerUse.WORK, peer) && mayServe(entry, peer))
            .map(peer -> request.apply(peer).toCompletableFuture())
            .toList();
    return Futures.results(results);
  }

  /** Returns false for a listener node, unless it has a shard's only in-sync replica. */
  private boolean mayServe(CollectionEntry entry, PeerId peer) {
    return !catalog.state().listeners().contains(peer)
        || entry.shardIds().stream()
            .anyMatch(
                shard -> entry.stateAt(peer, shard).filter(ReplicaState::isActive).isPresent());
  }

  private CompletionStage<Long> progress(PeerId peer, UUID collection, long index) {
    return CompletableFuture.completedFuture(peer)
        .thenComposeAsync(
            _ ->
                peer.equals(self)
                    ? CompletableFuture.completedFuture(
                        SchemaProgress.of(catalog.state(), collection, self, replicas))
                    : others.schemaProgress(peer, collection, index),
            executor);
  }
}
