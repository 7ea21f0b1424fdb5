package io.sampo.shard.hosting;

import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Stops all replicas when the node stops, and holds the callers that wait for that. Only the
 * replica manager's thread may use it.
 */
final class ReplicaShutdown {
  private final ReplicaRegistry registry;
  private final ReplicaLifecycleTracker hosted;
  private final ReplicaActorRegistry running;
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();

  ReplicaShutdown(
      ReplicaRegistry registry, ReplicaLifecycleTracker hosted, ReplicaActorRegistry running) {
    this.registry = registry;
    this.hosted = hosted;
    this.running = running;
  }

  boolean hasBegun() {
    return !waiting.isEmpty();
  }

  void begin(CompletableFuture<Void> done) {
    waiting.add(done);
    for (var replica : hosted.all()) {
      switch (replica.stage()) {
        case RUNNING -> running.close(replica);
        case RESUMING, QUEUED, CLOSED, WAITING, LEFT_OUT, HELD -> drop(replica);
        case OPENING, CLOSING, STOPPING, REMOVING -> {}
      }
    }
    finishIfStopped();
  }

  /** Forgets a replica without an actor. */
  void drop(ReplicaLifecycleState replica) {
    registry.close(replica.id(), ReplicaActorRegistry.CLOSING);
    replica.enter(Stage.STOPPING);
    hosted.remove(replica.id());
  }

  void finishIfStopped() {
    if (running.isEmpty()) {
      waiting.forEach(done -> done.complete(null));
    }
  }
}
