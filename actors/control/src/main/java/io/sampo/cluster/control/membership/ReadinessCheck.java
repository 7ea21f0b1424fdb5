package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus.Condition;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Implements the readiness probe. A peer becomes ready when the other running peers can reach it,
 * it has caught up with their Raft commit index, and its replicas are healthy or cannot recover. It
 * then stays ready as long as it remains a member and its health allows {@link PeerUse#READY}.
 */
public final class ReadinessCheck {
  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

  /** Covers the first heartbeats after a start, before which a running source seems to be down. */
  private static final Duration MAX_BLOCKED_WAIT = Duration.ofSeconds(5);

  /** What readiness has to expect of a local replica. */
  private enum Wait {
    NONE,
    /** It is opening or recovering. */
    PENDING,
    /**
     * Its recovery cannot start. The peers that it needs may be waiting for this one's readiness.
     */
    BLOCKED
  }

  private final Dependencies dependencies;
  private final ConditionDurationTracker<Wait> waits;
  private final ConsensusHealth consensus;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /**
   * The inputs of the readiness check.
   *
   * @param replicas the local replicas
   * @param rejects tests whether a peer keeps this one out, and so is silent without being down
   * @param joined true if this peer joined at this startup, so it must first learn of the other
   *     peers
   * @param isMoving tests whether the registry lists this peer at another URI
   */
  public record Dependencies(
      RaftGroup group,
      ClusterStateHolder metadata,
      PeerStatusService status,
      PeerId self,
      ReplicaRegistry replicas,
      ClusterMembershipView peers,
      Predicate<PeerId> rejects,
      boolean joined,
      BooleanSupplier isMoving,
      Scheduler scheduler) {}

  public static ReadinessCheck start(Dependencies dependencies) {
    var readiness = new ReadinessCheck(dependencies);
    readiness.poll();
    return readiness;
  }

  private ReadinessCheck(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.waits = new ConditionDurationTracker<>(dependencies.scheduler()::nanoTime);
    this.consensus = ConsensusHealth.of(dependencies.group());
  }

  /** Completes with true as soon as the peer is ready, or with false after the timeout. */
  public CompletionStage<Boolean> within(Duration longest) {
    if (!isParticipating()) {
      return CompletableFuture.completedFuture(false);
    }
    return ready
        .thenApply(_ -> isParticipating())
        .completeOnTimeout(false, longest.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Returns false if the peer has left, or clients are better served by the others. A sole peer has
   * no others, and is unready while its consensus has failed, like a standalone node.
   */
  private boolean isParticipating() {
    var view = dependencies.group().view();
    var registry = dependencies.metadata().state().peers();
    return !(view.condition() instanceof Condition.Stopped)
        && !registry.wasRemoved(view.self())
        && (registry.known().size() > 1 || consensus.isHealthy())
        && dependencies.peers().allows(PeerUse.READY, dependencies.self());
  }

  private void poll() {
    check()
        .whenComplete((good, failure) -> {
          if (failure == null && good) {
            dependencies.status().markStarted();
            ready.complete(null);
          } else {
            dependencies.scheduler().later(PERIOD, this::poll);
          }
        });
  }

  private CompletionStage<Boolean> check() {
    var state = dependencies.metadata().state();
    var known = state.peers().known();
    if (dependencies.group().view().condition() instanceof Condition.Stopped) {
      return CompletableFuture.completedFuture(true); // ends the polling; the peer stays unready
    }
    if (!known.containsKey(dependencies.self().value())
        || dependencies.isMoving().getAsBoolean()
        || (dependencies.joined() && known.size() < 2)) {
      return CompletableFuture.completedFuture(false);
    }
    boolean healthy = replicasAreHealthy();
    if (known.size() == 1 || !healthy) {
      return CompletableFuture.completedFuture(healthy);
    }
    return state.peers().others(dependencies.self()).stream()
        .map(this::isInSyncWith)
        .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
        .orElseThrow()
        .thenApply(inSync -> inSync && replicasAreHealthy());
  }

  /**
   * Checks that this peer has caught up with another peer. Completes with false if this peer has
   * not applied the other's commit index, or if connections work in only one direction. One-way
   * connectivity occurs, for example, when DNS still has the old address of a restarted peer. A
   * peer that is down, or is not ready itself, does not block readiness.
   */
  private CompletionStage<Boolean> isInSyncWith(PeerRegistry.Peer peer) {
    var id = peer.memberId().peer();
    var peers = dependencies.peers();
    return dependencies
        .status()
        .ask(peer.memberId(), REQUEST_TIMEOUT)
        .thenApply(report ->
            dependencies.group().view().applied() >= report.commit()
                && (!report.knowsAsker() || peers.allows(PeerUse.CALL, id)))
        .exceptionally(_ -> !peers.allows(PeerUse.READY, id) && !dependencies.rejects().test(id));
  }

  private boolean replicasAreHealthy() {
    var worst = Wait.NONE;
    for (var entry : dependencies.metadata().catalog().state().collections().values()) {
      for (var shard : entry.shardIds()) {
        var wait =
            entry
                .stateAt(dependencies.self(), shard)
                .map(state -> waitFor(entry, shard, state))
                .orElse(Wait.NONE);
        if (wait == Wait.PENDING) {
          waits.follow(List.of(wait));
          return false;
        }
        worst = wait == Wait.BLOCKED ? wait : worst;
      }
    }
    waits.follow(List.of(worst));
    return worst == Wait.NONE || waits.exceeds(Wait.BLOCKED, MAX_BLOCKED_WAIT);
  }

  /**
   * A replica whose state allows reads must be serving them. One that is out of sync must recover,
   * unless it is its shard's first copy, or this peer has no room for it.
   */
  private Wait waitFor(CollectionEntry entry, ShardId shard, ReplicaState state) {
    if ((state.servesReads() || state == ReplicaState.RESHARDING)
        && dependencies
            .replicas()
            .find(entry.replica(shard))
            .filter(replica -> isSettled(replica, state))
            .isEmpty()) {
      return Wait.PENDING;
    }
    var peers = dependencies.peers();
    var health = peers.health(dependencies.self());
    if (state.isHealthy()
        || (state.isReceivingTransfer() && !entry.hasActive(shard))
        || health.disk() == PeerHealth.Disk.FULL) {
      return Wait.NONE;
    }
    boolean hasSource =
        state == ReplicaState.INITIALIZING
            || entry
                .holders(shard, ReplicaState::isActive)
                .anyMatch(peer -> peers.allows(PeerUse.HOLD, peer));
    return hasSource && health.mode() != PeerHealth.Mode.RECOVERY && peers.hasHealthyMajority()
        ? Wait.PENDING
        : Wait.BLOCKED;
  }

  /**
   * Returns true if readiness need not wait for this replica. A replica that serves reads must be
   * searchable. Any other replica must be open and caught up. A corrupt replica is never waited
   * for.
   */
  private static boolean isSettled(ReplicaHandle replica, ReplicaState state) {
    return replica.damage().isPresent()
        || (state.servesReads()
            ? replica.reads().view().isPresent()
            : replica.isOpen() && replica.isCaughtUp());
  }
}
