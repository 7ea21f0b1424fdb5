package io.sampo.cluster.placement.operator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.PeerRemovalRules;
import io.sampo.cluster.control.membership.MembershipChangePlanner;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.placement.balance.Balancer;
import io.sampo.cluster.placement.balance.core.RaftVoterLiveness;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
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
  CompletionStage<Boolean> remove(PeerId peer, boolean force, @Nullable Duration timeout) {
    var member = memberOf(peer);
    var wait = timeout == null || timeout.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : timeout;
    return begin(peer, force, timeout)
        .exceptionallyCompose(failure ->
            // The leader may remove this peer before it has told it that the command is committed.
            isSelf(peer) && hasLeft.getAsBoolean()
                ? CompletableFuture.completedStage(true)
                : CompletableFuture.failedStage(failure))
        .thenCompose(_ -> await(peer, member, wait))
        .thenCompose(complete ->
            complete
                ? CompletableFuture.completedStage(true)
                : rejected(new Rejection.Timeout("remove peer " + peer, wait)));
  }

  /** Drains the peer first. Completes with false while it is still a member. Idempotent. */
  CompletionStage<Boolean> drain(PeerId peer, @Nullable Duration timeout) {
    var member = memberOf(peer);
    return balancer
        .drain(peer, timeout)
        .thenCompose(
            gone -> gone ? await(peer, member, MIN_WAIT) : CompletableFuture.completedStage(false));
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
      return rejected(PeerRemovalRules.lastPeer(peers));
    }
    if (!voters.get().allowRemoval(peer, peers::stays)) {
      return rejected(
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

  private CompletionStage<Boolean> await(PeerId peer, Optional<MemberId> member, Duration limit) {
    var complete = new CompletableFuture<Boolean>();
    poll(() -> isComplete(peer, member), scheduler.nanoTime() + limit.toNanos(), complete);
    return complete;
  }

  private void poll(BooleanSupplier test, long deadlineNanos, CompletableFuture<Boolean> result) {
    boolean holds = test.getAsBoolean();
    if (holds || scheduler.nanoTime() - deadlineNanos >= 0) {
      result.complete(holds);
    } else {
      scheduler.later(POLL_INTERVAL, () -> poll(test, deadlineNanos, result));
    }
  }

  /**
   * Looks at Raft too, because a cluster with an older release deletes the registry entry first.
   * The peer may have rejoined as another member.
   */
  private boolean isComplete(PeerId peer, Optional<MemberId> member) {
    if (isSelf(peer)) {
      return hasLeft.getAsBoolean();
    }
    var peers = metadata.state().peers();
    return member.flatMap(peers::uriOf).isEmpty()
        && !group.view().mayVote(voter -> voter.peer().equals(peer) && peers.wasRemoved(voter));
  }

  private Optional<MemberId> memberOf(PeerId peer) {
    return metadata.state().peers().of(peer).map(PeerRegistry.Peer::memberId);
  }

  private boolean isSelf(PeerId peer) {
    return peer.equals(group.view().self().peer());
  }

  private static CompletionStage<Boolean> rejected(Rejection why) {
    return CompletableFuture.failedStage(new RejectedException(why));
  }
}
