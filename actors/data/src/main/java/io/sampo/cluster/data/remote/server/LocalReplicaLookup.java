package io.sampo.cluster.data.remote.server;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Looks up this peer's replicas for requests of other peers, and waits for them to open. */
record LocalReplicaLookup(ReplicaRegistry registry, Scheduler scheduler, Executor executor) {
  /** How long a request waits for its replica to open; long enough for a large replica. */
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration POLL = Duration.ofMillis(20);

  /** Returns the replica, or rejects the request if this peer has none. */
  ReplicaHandle get(ReplicaId id) {
    return registry
        .find(id)
        .orElseThrow(
            () -> new RejectedException(Rejection.Precondition.noLocalReplica(id.shard())));
  }

  /**
   * Waits for the replica to open, because a transfer to a restarted peer may begin before that
   * peer has loaded its data. On timeout it completes normally, and the next operation on the
   * replica fails.
   */
  CompletionStage<Void> opened(ReplicaId id) {
    return opened(id, OPEN_TIMEOUT);
  }

  CompletionStage<Void> opened(ReplicaId id, Duration limit) {
    return scheduler
        .pollAsync(limit, POLL, () -> registry.findOpen(id).isPresent())
        .thenRun(() -> {});
  }

  /** Waits until the replica is open or a timeout passes; returns at once if it is damaged. */
  CompletionStage<Void> openedOrDamaged(ReplicaId id) {
    return registry.find(id).flatMap(ReplicaHandle::damage).isPresent()
        ? CompletableFuture.completedFuture(null)
        : opened(id);
  }

  /**
   * Waits for a new replica to open, and fails if it does not. Until then it may look damaged,
   * because the files of an earlier replica with its id are still being removed.
   */
  CompletionStage<Void> requireOpened(ReplicaId id) {
    return opened(id)
        .thenRun(() -> {
          if (!get(id).isOpen()) {
            throw RejectedException.shardUnavailable("shard " + id.shard() + " has not opened");
          }
        });
  }
}
