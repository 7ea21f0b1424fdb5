package io.sampo.cluster.data.routing.write;

import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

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
   * Runs a write as soon as the local disk works. Until then it stays out of the replica's queue,
   * where the attempts of a client that retries would pile up.
   *
   * @param startNanos when the write reached this peer
   * @return fails with {@link Rejection.Timeout} although the write may still be queued. The caller
   *     must then keep it from starting.
   */
  <T> CompletionStage<T> run(
      Duration timeout, long startNanos, Supplier<CompletionStage<T>> start) {
    if (hangs(dependencies.sets().self())) {
      return hasPassed(timeout, startNanos)
          ? CompletableFuture.failedFuture(timedOut(timeout))
          : dependencies.scheduler().pause(POLL).thenCompose(_ -> run(timeout, startNanos, start));
    }
    var result = start.get().toCompletableFuture().copy();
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
      if (hasPassed(write.timeout(), write.startNanos()) && waitsForHungDisk()) {
        write.result().completeExceptionally(timedOut(write.timeout()));
      }
    }
    scheduleCheck();
  }

  private boolean hasPassed(Duration timeout, long startNanos) {
    return Duration.ofNanos(dependencies.scheduler().nanoTime() - startNanos).compareTo(timeout)
        >= 0;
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

  private static RejectedException timedOut(Duration timeout) {
    return new RejectedException(new Rejection.Timeout("Update on a hung disk", timeout));
  }
}
