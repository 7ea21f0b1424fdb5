package io.sampo.cluster.data.routing.write;

import io.sampo.runtime.SharedTimer;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Fails the writes that one local replica leads, if their timeouts pass while a disk that they need
 * hangs. A disk that is merely slow fails no write, because even a timeout of zero must get a
 * response that says that the write is durable. Thread-safe.
 */
public final class HungDiskTimeout {
  private static final Duration POLL = Duration.ofMillis(250);

  private final ReplicaId id;
  private final RouterDependencies dependencies;
  private final SharedTimer timer;

  public HungDiskTimeout(ReplicaId id, RouterDependencies dependencies) {
    this.id = id;
    this.dependencies = dependencies;
    timer = new SharedTimer(dependencies.scheduler(), POLL);
  }

  /**
   * Watches a write until it ends.
   *
   * @param startNanos when the write reached this peer
   * @return fails with {@link Rejection.Timeout} although the write may still be queued. The caller
   *     must then keep it from starting.
   */
  <T> CompletionStage<T> watch(CompletionStage<T> outcome, Duration timeout, long startNanos) {
    var result = outcome.toCompletableFuture().copy();
    BooleanSupplier check =
        () -> {
          var waited = Duration.ofNanos(dependencies.scheduler().nanoTime() - startNanos);
          if (waited.compareTo(timeout) >= 0 && waitsForHungDisk()) {
            result.completeExceptionally(timedOut(timeout));
          }
          return !result.isDone();
        };
    timer.add(check);
    return result.whenComplete((_, _) -> timer.remove(check));
  }

  /** Beside a healthy majority, a write goes on without another peer whose disk hangs. */
  private boolean waitsForHungDisk() {
    var set = dependencies.sets().of(id);
    var peers = dependencies.peers();
    return peers.hasHungDisk(set.self())
        || ReplicaRoutingAndConsistencyRules.targets(set).stream()
            .filter(peer -> ReplicaRoutingAndConsistencyRules.isAwaited(set, peer))
            .anyMatch(peer -> peers.hasHungDisk(peer) && peers.allows(PeerUse.REPLICATE, peer));
  }

  private static RejectedException timedOut(Duration timeout) {
    return new RejectedException(new Rejection.Timeout("Update on a hung disk", timeout));
  }
}
