package io.sampo.cluster.data.routing.write;

import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Fails a write that the local replica leads, if its timeout has passed while a disk that it needs
 * hangs. A disk that is merely slow fails no write, because even a timeout of zero must get a
 * response that says that the write is durable.
 *
 * @param startNanos when the write reached this peer
 */
record HungDiskTimeout(
    ReplicaId id, WriteDependencies dependencies, Duration timeout, long startNanos) {
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Runs the write as soon as the local disk works. Until then it stays out of the replica's queue,
   * where the attempts of a client that retries would pile up.
   *
   * @return fails with {@link Rejection.Timeout} although the write may still be queued. The caller
   *     must then keep it from starting.
   */
  <T> CompletionStage<T> run(Supplier<CompletionStage<T>> write) {
    var scheduler = dependencies.scheduler();
    var left = timeout.minusNanos(scheduler.nanoTime() - startNanos);
    if (hangs(dependencies.sets().self())) {
      return left.isPositive()
          ? scheduler.pause(POLL).thenCompose(_ -> run(write))
          : CompletableFuture.failedFuture(timedOut());
    }
    var result = write.get().toCompletableFuture().copy();
    // Unlike a task of Scheduler.later, this timer is freed when the write ends.
    var _ =
        scheduler
            .within(left.isPositive() ? left : Duration.ZERO, result.copy())
            .whenComplete((_, _) -> failWhenDiskHangs(result));
    return result;
  }

  private void failWhenDiskHangs(CompletableFuture<?> result) {
    if (result.isDone()) {
      return;
    }
    if (waitsForHungDisk()) {
      result.completeExceptionally(timedOut());
    } else {
      dependencies.scheduler().later(POLL, () -> failWhenDiskHangs(result));
    }
  }

  /** Beside a healthy majority, a write goes on without another peer whose disk hangs. */
  private boolean waitsForHungDisk() {
    var set = dependencies.sets().of(id);
    return hangs(set.self())
        || ReplicaRoutingAndConsistencyRules.targets(set).stream()
            .filter(peer -> ReplicaRoutingAndConsistencyRules.isAwaited(set, peer))
            .anyMatch(peer -> hangs(peer) && dependencies.peers().allows(PeerUse.REPLICATE, peer));
  }

  private boolean hangs(PeerId peer) {
    return dependencies.peers().health(peer).disk() == PeerHealth.Disk.STALLED;
  }

  private RejectedException timedOut() {
    return new RejectedException(new Rejection.Timeout("Update on a hung disk", timeout));
  }
}
