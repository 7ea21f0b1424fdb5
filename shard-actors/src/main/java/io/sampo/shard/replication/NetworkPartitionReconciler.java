package io.sampo.shard.replication;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ReplicationComponents.Dependencies;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reconciles replicas when this peer regains a quorum. With a write consistency factor of 1, both
 * sides of a partition may have accepted writes. This peer fetches the operations that it missed
 * and asks the other peers to fetch those that they missed. This happens before consensus decides
 * which replica is in sync. Thread-safe.
 */
public final class NetworkPartitionReconciler {
  /**
   * The maximum attempts per catch-up request. Retries are needed because the first attempt after a
   * partition may use a broken connection.
   */
  private static final int MAX_ATTEMPTS = 5;

  private static final Duration PAUSE = Duration.ofMillis(300);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private final ReplicaRegistry replicas;
  private final ReplicaSetTracker sets;
  private final ReplicaClient client;
  private final ClusterMembershipView peers;
  private final StaleReplicaReadGuard caughtUp;
  private final Executor executor;
  private final Scheduler scheduler;
  private final PacedTaskQueue<CatchUpRequest> requests;
  private final long startNanos;
  private volatile QuorumState quorum = QuorumState.NOT_YET;

  /** A quorum that returns repeatedly queues each of these only once. */
  private record CatchUpRequest(ReplicaId id, PeerId to, int attempts) {}

  /** Whether this peer can reach a quorum. */
  private enum QuorumState {
    /** No quorum has been reached since this peer started. */
    NOT_YET,
    /** This peer cannot reach a quorum, although some replicas may still serve reads. */
    ALONE,
    MAJORITY
  }

  NetworkPartitionReconciler(
      ReplicaSetTracker sets, StaleReplicaReadGuard caughtUp, Dependencies dependencies) {
    this.replicas = dependencies.replicas();
    this.sets = sets;
    this.client = dependencies.client();
    this.peers = dependencies.peers();
    this.caughtUp = caughtUp;
    this.scheduler = dependencies.scheduler();
    this.startNanos = scheduler.nanoTime();
    this.executor = dependencies.executor();
    requests = new PacedTaskQueue<>(scheduler, executor);
  }

  /**
   * Starts reconciling replicas if this peer has just regained a quorum. Does not block. Called
   * several times a second, always from the same thread.
   */
  public void check() {
    var before = quorum;
    quorum = next(before);
    if (before == QuorumState.ALONE && quorum == QuorumState.MAJORITY) {
      caughtUp.markAllStale();
      executor.execute(this::requestCatchUp);
    }
  }

  private QuorumState next(QuorumState before) {
    if (peers.hasQuorum()) {
      return QuorumState.MAJORITY;
    }
    boolean starts =
        before == QuorumState.NOT_YET
            && scheduler.nanoTime() - startNanos
                < ReplicaReadinessRule.UNREACHABLE_TIMEOUT.toNanos();
    return starts ? QuorumState.NOT_YET : QuorumState.ALONE;
  }

  private void requestCatchUp() {
    for (var id : replicas.all().keySet()) {
      sets.of(id).states().keySet().stream()
          .filter(peer -> !peer.equals(sets.self()))
          .forEach(peer -> submit(new CatchUpRequest(id, peer, MAX_ATTEMPTS)));
    }
  }

  private void submit(CatchUpRequest request) {
    requests.submit(request, () -> send(request));
  }

  private CompletionStage<?> send(CatchUpRequest request) {
    return client
        .requestCatchUp(request.to(), request.id(), REQUEST_TIMEOUT)
        .whenComplete((_, failure) -> {
          if (failure != null && request.attempts() > 1 && quorum == QuorumState.MAJORITY) {
            var retry = new CatchUpRequest(request.id(), request.to(), request.attempts() - 1);
            scheduler.later(PAUSE, executor, () -> submit(retry));
          }
        });
  }
}
