package io.sampo.cluster.placement.operator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.PeerRemovalRules;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.membership.MembershipChangePlanner;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Begins the removal of a peer for an operator, and waits until it is complete. The Raft leader
 * does the work ({@link MembershipChangePlanner}), also after the caller has given up. Thread-safe.
 *
 * @param hasLeft true once this peer knows that its own removal is complete
 */
public record PeerRemover(
    RaftGroup group,
    RaftProposalClient log,
    ClusterStateHolder metadata,
    MetadataCommandClient commands,
    Balancer balancer,
    Supplier<RaftVoterLiveness> voters,
    BooleanSupplier hasLeft,
    Scheduler scheduler) {
  /** Covers a change of leader, and the time that a removed peer needs to ask the others. */
  private static final Duration MIN_WAIT = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Completes with true once the peer may be stopped, or fails. Idempotent. */
  public CompletionStage<Boolean> remove(PeerId peer, boolean force, @Nullable Duration timeout) {
    var wait = timeout == null || timeout.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : timeout;
    var timedOut = new Rejection.Timeout("remove peer " + peer, wait);
    return catchUp(peer, !metadata.state().peers().stays(peer), wait)
        .thenCompose(isCurrent ->
            isCurrent ? begin(peer, force, timeout) : RejectedException.failed(timedOut))
        .exceptionallyCompose(failure ->
            // The leader may remove this peer before it has told it that the command is committed.
            isSelf(peer) && hasLeft.getAsBoolean()
                ? CompletableFuture.completedStage(true)
                : CompletableFuture.failedStage(failure))
        .thenCompose(_ -> await(peer, wait))
        .thenCompose(complete ->
            complete ? CompletableFuture.completedStage(true) : RejectedException.failed(timedOut));
  }

  /** Drains the peer first. Completes with false while it is still a member. Idempotent. */
  public CompletionStage<Boolean> drain(PeerId peer, @Nullable Duration timeout) {
    var state = metadata.state();
    boolean hasBegun =
        !state.peers().stays(peer)
            || BalancerState.of(state.catalog().keys()).draining().contains(peer);
    var notYet = CompletableFuture.completedStage(false);
    return catchUp(peer, hasBegun, Objects.requireNonNullElse(timeout, MIN_WAIT))
        .thenCompose(isCurrent -> isCurrent ? balancer.drain(peer, timeout) : notYet)
        .thenCompose(gone -> gone ? await(peer, MIN_WAIT) : notYet);
  }

  /**
   * Applies all committed entries if the removal seems to need no command, which would do so too.
   * On stale metadata, a peer that has just joined looks like one that has left. Completes with
   * false after a timeout.
   */
  private CompletionStage<Boolean> catchUp(PeerId peer, boolean hasBegun, Duration limit) {
    if (!hasBegun || isSelf(peer)) {
      return CompletableFuture.completedStage(true);
    }
    // This entry changes nothing.
    return log.submit(new RaftLogOperation.Lost(group.view().self().value()), limit)
        .thenCompose(logged -> log.awaitApplied(logged.index(), limit))
        .handleAsync((_, failure) -> failure == null, scheduler);
  }

  private CompletionStage<Boolean> begin(PeerId peer, boolean force, @Nullable Duration timeout) {
    var state = metadata.state();
    var peers = state.peers();
    // After `--reinit`, the former members keep their replicas, so that they can rejoin.
    boolean isDue = peers.stays(peer) || state.catalog().hostingPeers().contains(peer.value());
    if (!isDue || (isSelf(peer) && hasLeft.getAsBoolean())) {
      return CompletableFuture.completedStage(true);
    }
    if (peers.stays(peer) && peers.staying().size() == 1) {
      return RejectedException.failed(PeerRemovalRules.lastPeer(peers));
    }
    if (!voters.get().allowRemoval(peer, peers::stays)) {
      return RejectedException.failed(
          new Rejection.BadRequest(
              "Cannot remove peer "
                  + peer
                  + ": no majority of the remaining voters is up. Restart or remove the peers"
                  + " that are down first"));
    }
    var order =
        force && balancer.replaces()
            ? balancer.replacement(peer)
            : Optional.<CatalogCommand>empty();
    return order
        .map(replacement -> commands.execute(replacement, timeout))
        .orElseGet(() -> CompletableFuture.completedStage(true))
        .thenCompose(_ -> commands.execute(new CatalogCommand.RemovePeer(peer, force), timeout));
  }

  private CompletionStage<Boolean> await(PeerId peer, Duration limit) {
    return scheduler.pollAsync(limit, POLL_INTERVAL, () -> isComplete(peer));
  }

  /** A peer that is registered and not leaving has rejoined as another member. */
  private boolean isComplete(PeerId peer) {
    return isSelf(peer) ? hasLeft.getAsBoolean() : !metadata.state().peers().isLeaving(peer);
  }

  private boolean isSelf(PeerId peer) {
    return peer.equals(group.view().self().peer());
  }
}
