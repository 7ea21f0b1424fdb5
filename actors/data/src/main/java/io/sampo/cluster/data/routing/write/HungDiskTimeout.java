package io.sampo.cluster.data.routing.write;

import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Fails the writes that one local replica leads, if their timeouts pass while a disk that they need
 * hangs. A disk that is merely slow fails no write, because even a timeout of zero must get a
 * response that says that the write is durable.
 *
 * <p>The running writes share one periodic check, because a timer for each would wake a thread
 * twice per write. Thread-safe.
 */
public final class HungDiskTimeout {
  private static final Duration POLL = Duration.ofMillis(250);

  private final ReplicaId id;
  private final WriteDependencies dependencies;
  private final Set<Write> running = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

  private record Write(CompletableFuture<?> result, Duration timeout, long startNanos) {}

  public HungDiskTimeout(ReplicaId id, WriteDependencies dependencies) {
    this.id = id;
    this.dependencies = dependencies;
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
    var write = new Write(result, timeout, startNanos);
    running.add(write);
    scheduleCheck();
    return result.whenComplete((_, _) -> running.remove(write));
  }

  private void scheduleCheck() {
    if (!running.isEmpty() && isCheckScheduled.compareAndSet(false, true)) {
      dependencies.scheduler().later(POLL, this::check);
    }
  }

  private void check() {
    isCheckScheduled.set(false);
    for (var write : running) {
      var waited = Duration.ofNanos(dependencies.scheduler().nanoTime() - write.startNanos());
      if (waited.compareTo(write.timeout()) >= 0 && waitsForHungDisk()) {
        write.result().completeExceptionally(timedOut(write.timeout()));
      }
    }
    scheduleCheck();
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
