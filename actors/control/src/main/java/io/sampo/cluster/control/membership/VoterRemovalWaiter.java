package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Waits until Raft has committed the end of a removed peer's vote. If the peer were stopped
 * earlier, it would count as a failed voter. Thread-safe.
 */
public record VoterRemovalWaiter(
    RaftGroup group, ClusterStateHolder metadata, PeerStatusService status, Scheduler scheduler) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  /**
   * Returns false if the member is certainly no voter. The view shows the latest membership entry,
   * which can still be lost until it is committed.
   */
  static boolean mayVote(RaftMemberStatus view, Predicate<MemberId> member) {
    return view.commit() < view.last()
        || !view.members().contains(view.self())
        || view.voters().stream().anyMatch(member);
  }

  /** Completes with true when the peer has no vote, or with false after ten seconds. */
  public CompletionStage<Boolean> await(PeerId peer) {
    return poll(peer, 0, scheduler.nanoTime() + TIMEOUT.toNanos());
  }

  /** Like {@link #await}, but fails with a timeout error instead of completing with false. */
  public CompletionStage<Boolean> require(PeerId peer) {
    var timeout = new Rejection.Timeout("remove the vote of peer " + peer, TIMEOUT);
    return await(peer)
        .thenCompose(removed ->
            removed
                ? CompletableFuture.completedStage(true)
                : CompletableFuture.failedStage(new RejectedException(timeout)));
  }

  private CompletionStage<Boolean> poll(PeerId peer, int attempt, long deadlineNanos) {
    return isRemoved(peer, attempt)
        .thenCompose(removed ->
            removed || scheduler.nanoTime() - deadlineNanos >= 0
                ? CompletableFuture.completedStage(removed)
                : scheduler
                    .pause(POLL_INTERVAL)
                    .thenCompose(_ -> poll(peer, attempt + 1, deadlineNanos)));
  }

  /** The leader sends a removed peer no more entries, so that peer asks the voters in turn. */
  private CompletionStage<Boolean> isRemoved(PeerId peer, int attempt) {
    var view = group.view();
    boolean removed = !mayVote(view, voter -> voter.peer().equals(peer));
    var others =
        view.voters().stream()
            .filter(voter -> !voter.equals(view.self()))
            .sorted()
            .filter(voter -> metadata.state().peers().uriOf(voter).isPresent())
            .toList();
    if (removed || !peer.equals(view.self().peer()) || others.isEmpty()) {
      return CompletableFuture.completedStage(removed);
    }
    return status
        .ask(others.get(attempt % others.size()), STATUS_TIMEOUT)
        .thenApply(report -> report.showsRemovalOf(view.self()) && !report.askerMayVote())
        .exceptionally(_ -> false);
  }
}
