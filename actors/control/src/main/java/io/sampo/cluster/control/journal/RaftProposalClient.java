package io.sampo.cluster.control.journal;

import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogEntryCodec;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.ConsensusException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMetrics;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Proposes operations to the current Raft leader, retrying until a deadline. Thread-safe.
 *
 * @param metrics records commit latencies, on any thread
 */
public record RaftProposalClient(
    RaftGroup group, RaftLeaderClient link, Scheduler scheduler, RaftMetrics metrics) {
  /** The pause between proposal attempts; short, because it adds to every failover. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** How often a proposal that waits for another peer checks whether that peer still leads. */
  private static final Duration LEADER_CHECK_INTERVAL = Duration.ofMillis(250);

  /** The log index and result of a committed operation. */
  public record Logged(long index, RaftApplyResult response) {}

  /**
   * Proposes an operation, and retries if the outcome is unknown. Retries are safe. Journal appends
   * are deduplicated, a repeated claim of journal ownership replaces the first claim, and peer
   * registrations are idempotent.
   */
  public CompletionStage<Logged> submit(RaftLogOperation operation, Duration limit) {
    var result = new CompletableFuture<Logged>();
    long beginNanos = scheduler.nanoTime();
    attempt(
        new Proposal(
            RaftLogEntryCodec.write(operation), beginNanos, beginNanos + limit.toNanos(), result));
    return result;
  }

  private record Proposal(
      byte[] operation, long beginNanos, long deadlineNanos, CompletableFuture<Logged> result) {}

  /** Completes once this peer has applied the log entry at {@code index}. */
  public CompletionStage<Void> awaitApplied(long index, Duration limit) {
    return group.awaitApplied(index, limit);
  }

  private void attempt(Proposal proposal) {
    long left = proposal.deadlineNanos() - scheduler.nanoTime();
    var limit = Duration.ofNanos(Math.max(left, 1));
    var view = group.view();
    CompletionStage<RaftGroup.Applied> attempt;
    if (view.leads()) {
      attempt = group.propose(proposal.operation());
    } else if (view.leader().isPresent() && !view.leader().get().equals(view.self())) {
      var leader = view.leader().get();
      var forwarded = new CompletableFuture<RaftGroup.Applied>();
      link.propose(leader, proposal.operation(), limit)
          .whenComplete((applied, failure) -> Futures.complete(forwarded, applied, failure));
      failIfReplaced(leader, forwarded);
      attempt = forwarded;
    } else {
      attempt =
          CompletableFuture.failedFuture(
              new ConsensusException(Kind.NOT_LEADER, "no leader is known"));
    }
    attempt.whenComplete((applied, failure) -> {
      if (failure == null) {
        metrics.committed(scheduler.nanoTime() - proposal.beginNanos());
        proposal.result().complete(new Logged(applied.index(), (RaftApplyResult) applied.answer()));
      } else if (isFinal(failure)
          || scheduler.nanoTime() + PAUSE.toNanos() > proposal.deadlineNanos()) {
        proposal.result().completeExceptionally(Futures.cause(failure));
      } else {
        scheduler.later(PAUSE, () -> attempt(proposal));
      }
    });
  }

  /**
   * Gives up on a leader only once it is replaced. After a fixed timeout, each repetition would
   * queue behind the last one on a slow disk or CPU, and time out too.
   */
  private void failIfReplaced(MemberId leader, CompletableFuture<RaftGroup.Applied> forwarded) {
    if (forwarded.isDone()) {
      return;
    }
    if (group.view().leader().filter(now -> !now.equals(leader)).isPresent()) {
      forwarded.completeExceptionally(
          new ConsensusException(Kind.UNKNOWN, "peer " + leader + " no longer leads"));
    } else {
      scheduler.later(LEADER_CHECK_INTERVAL, () -> failIfReplaced(leader, forwarded));
    }
  }

  private static boolean isFinal(Throwable failure) {
    return !(Futures.cause(failure) instanceof ConsensusException consensus)
        || consensus.kind() == Kind.REFUSED;
  }
}
