package io.sampo.shard.replication;

import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.Reach;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks replicas that missed a write as Dead through Raft, retrying with backoff until the change
 * is committed. Until then this peer disables them locally. Thread-safe.
 *
 * <p>A peer whose disk hangs can apply neither the write nor that change, and would go on serving
 * reads. Its replica is therefore withdrawn first, so that every committed Dead state implies that
 * the replica serves no reads, or that its peer could not be reached. Other peers may still reach
 * it, so a write is not confirmed until they have {@linkplain #propagated applied} that state.
 */
public final class ReplicaDeactivator {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaDeactivator.class);
  private static final String NO_MAJORITY = "no majority of the peers is there";
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WITHDRAW_TIMEOUT = Duration.ofSeconds(4);

  /** A peer that applies nothing for this long is behind, and serves no reads. */
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(8);

  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Backoff BACKOFF = Backoff.ofMillis(1_000, 10_000);

  /** Interval for checking that a quorum is still reachable. */
  private static final Duration QUORUM_CHECK_INTERVAL = Duration.ofMillis(100);

  private final ReplicaSetTracker sets;
  private final DeadProposer declaring;
  private final ReplicaClient client;
  private final ClusterMembershipView peers;
  private final Scheduler scheduler;
  private final Executor executor;
  private final Map<Target, Attempts> attempts = new ConcurrentHashMap<>();

  /** An entry for each written shard that has Dead replicas. */
  private final Map<ReplicaId, Propagation> propagations = new ConcurrentHashMap<>();

  /** Commits a replica's change to Dead through Raft. */
  @FunctionalInterface
  public interface DeadProposer {
    /**
     * Completes when the change is committed, or fails after {@code limit}.
     *
     * @param from the state in which the replica failed; the change is skipped in any other state
     * @param claimant the peer that observed the failure
     */
    CompletionStage<?> execute(
        ReplicaId replica, PeerId peer, ReplicaState from, PeerId claimant, Duration limit);
  }

  /** The wait until the other peers know that a shard's replicas on these peers are Dead. */
  private record Propagation(Set<PeerId> dead, CompletionStage<Void> done) {}

  private record Target(ReplicaId replica, PeerId peer) {}

  /**
   * The retry state of marking a replica Dead: the number of Raft proposals so far, the earliest
   * time for the next proposal, and whether one is in flight.
   */
  private record Attempts(int count, long nextNanos, boolean running) {}

  public ReplicaDeactivator(
      ReplicaSetTracker sets,
      DeadProposer declaring,
      ReplicaClient client,
      ClusterMembershipView peers,
      Scheduler scheduler,
      Executor executor) {
    this.sets = sets;
    this.declaring = declaring;
    this.client = client;
    this.peers = peers;
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /** Starts periodically retrying deactivations that are not committed yet. */
  public void start() {
    scheduler.repeat(
        PERIOD,
        executor,
        () -> {
          sets.disabled()
              .forEach((replica, failed) ->
                  failed.forEach((peer, state) -> propose(replica, peer, state)));
          propagations.keySet().removeIf(replica -> deadPeers(replica).isEmpty());
        });
  }

  /**
   * Disables the replica locally and proposes to mark it Dead.
   *
   * @param cause the reason, for the log
   * @return completes when this peer has applied the change; fails with a {@code TimeoutException}
   *     without a quorum, and with an {@code IllegalStateException} if no other replica would be
   *     left
   */
  public CompletableFuture<Void> deactivate(ReplicaId replica, PeerId peer, String cause) {
    var before = sets.of(replica);
    var state = before.states().get(peer);
    if (state == null) {
      return CompletableFuture.completedFuture(null);
    }
    if (!sets.disable(replica, peer)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("it is the last replica that is used"));
    }
    if (before.isEnabled(peer)) {
      propagations.remove(replica); // it may be for an earlier failure of the same replica
      LOG.info(
          "Marking the replica of {} on peer {} as Dead: {}", sets.describe(replica), peer, cause);
      attempts.computeIfPresent( // reset the backoff of an earlier deactivation
          new Target(replica, peer), (_, earlier) -> earlier.running() ? earlier : null);
    }
    propose(replica, peer, state);
    return committed(replica, peer);
  }

  /**
   * Completes when the Raft-committed metadata shows that the replica on {@code peer} is
   * deactivated.
   */
  private CompletableFuture<Void> committed(ReplicaId replica, PeerId peer) {
    if (!canCommit()) {
      return CompletableFuture.failedFuture(new TimeoutException(NO_MAJORITY));
    }
    var done =
        sets.committed()
            .await(() -> !isOpen(replica, peer), PROPOSAL_TIMEOUT)
            .toCompletableFuture();
    failWithoutQuorum(done);
    return done;
  }

  private boolean canCommit() {
    return peers.hasQuorum() && peers.reach() == Reach.MAJORITY;
  }

  /** Returns true if this peer has disabled the replica, but Raft has not yet marked it Dead. */
  private boolean isOpen(ReplicaId replica, PeerId peer) {
    var set = sets.of(replica);
    var state = set.states().get(peer);
    return state != null && state.getsWrites() && !set.isEnabled(peer);
  }

  /**
   * Waits for the shard's pending deactivations: completes when every locally disabled replica is
   * committed as Dead. Fails with a {@code TimeoutException} if there is no quorum.
   */
  public CompletionStage<Void> pending(ReplicaId replica) {
    return Futures.all(
        sets.of(replica).disabled().stream()
            .filter(peer -> isOpen(replica, peer))
            .map(peer -> committed(replica, peer)));
  }

  /**
   * Completes when no peer that serves clients can choose a Dead replica of the shard for a read.
   * It waits once for each set of Dead replicas, and never fails.
   */
  CompletionStage<Void> propagated(ReplicaId replica) {
    if (!sets.of(replica).states().containsValue(ReplicaState.DEAD)) {
      return CompletableFuture.completedFuture(null);
    }
    var dead = deadPeers(replica);
    var known = propagations.get(replica);
    if (known == null || !known.dead().containsAll(dead)) {
      var applied = peers.awaitCatalogExcept(dead, sets.index(), PROPAGATION_TIMEOUT);
      known = new Propagation(dead, applied.exceptionally(_ -> null));
      propagations.put(replica, known);
    }
    return known.done();
  }

  private Set<PeerId> deadPeers(ReplicaId replica) {
    return Set.copyOf(sets.of(replica).peers(ReplicaState.DEAD::equals));
  }

  private void failWithoutQuorum(CompletableFuture<Void> done) {
    scheduler.later(
        QUORUM_CHECK_INTERVAL,
        () -> {
          if (done.isDone()) {
            return;
          }
          if (!canCommit()) {
            done.completeExceptionally(new TimeoutException(NO_MAJORITY));
          } else {
            failWithoutQuorum(done);
          }
        });
  }

  private void propose(ReplicaId replica, PeerId peer, ReplicaState from) {
    var target = new Target(replica, peer);
    long now = scheduler.nanoTime();
    var begun = new boolean[1];
    attempts.compute(
        target,
        (_, before) -> {
          if (before != null && (before.running() || before.nextNanos() - now > 0)) {
            return before;
          }
          begun[0] = true;
          return new Attempts(before == null ? 1 : before.count() + 1, now, true);
        });
    if (!begun[0]) {
      return;
    }
    withdrawIfStalled(replica, peer)
        .thenCompose(_ -> declaring.execute(replica, peer, from, sets.self(), PROPOSAL_TIMEOUT))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.warn(
                "Cannot commit the Dead state of the replica of {} on peer {} yet: {}",
                sets.describe(replica),
                peer,
                failure.getMessage());
          }
          attempts.computeIfPresent(target, (_, before) -> pause(before));
          if (!isDisabled(target)) {
            attempts.remove(target);
          }
        });
  }

  private CompletionStage<?> withdrawIfStalled(ReplicaId replica, PeerId peer) {
    var health = peers.health(peer);
    // A peer that does not respond to this is as good as partitioned, and must not block writes.
    return !peer.equals(sets.self())
            && health.contact() == PeerHealth.Contact.HEARD
            && health.disk() == PeerHealth.Disk.STALLED
        ? client.withdraw(peer, replica, WITHDRAW_TIMEOUT).exceptionally(_ -> null)
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Retries marking that peer's replica Dead at once, without backoff. Called when the peer is
   * reachable again, because its replica cannot serve while the Raft proposal is pending.
   */
  public void hurry(ReplicaId replica, PeerId peer) {
    var state = sets.disabled().getOrDefault(replica, Map.of()).get(peer);
    if (state == null) {
      return;
    }
    attempts.computeIfPresent(
        new Target(replica, peer),
        (_, before) ->
            before.running() || before.count() <= 1
                ? before
                : new Attempts(0, scheduler.nanoTime(), false));
    propose(replica, peer, state);
  }

  private boolean isDisabled(Target target) {
    return sets.disabled().getOrDefault(target.replica(), Map.of()).containsKey(target.peer());
  }

  private Attempts pause(Attempts before) {
    return new Attempts(
        before.count(), scheduler.nanoTime() + BACKOFF.after(before.count()).toNanos(), false);
  }
}
