package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.ConsensusException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A placeholder Raft group for a peer that was removed from its cluster. Every operation fails. */
public final class DisabledRaftGroup implements RaftGroup {
  private final RaftMemberStatus view;

  public DisabledRaftGroup(MemberId self, long nowNanos) {
    view =
        RaftMemberStatus.initial(
            self, Set.of(), new RaftMemberStatus.Condition.Stopped(), nowNanos);
  }

  @Override
  public RaftMemberStatus view() {
    return view;
  }

  @Override
  public void listen(Consumer<RaftMemberStatus> listener) {}

  @Override
  public CompletionStage<Applied> propose(byte[] operation) {
    return removed();
  }

  @Override
  public CompletionStage<Long> confirmLeadership(Duration limit) {
    return removed();
  }

  @Override
  public CompletionStage<Void> awaitApplied(long index, Duration limit) {
    return removed();
  }

  @Override
  public CompletionStage<Void> change(MembershipChange change) {
    return removed();
  }

  @Override
  public CompletionStage<Void> transferLeadership(MemberId to) {
    return removed();
  }

  @Override
  public CompletionStage<Void> snapshot() {
    return removed();
  }

  @Override
  public void receive(byte[] message) {}

  @Override
  public CompletionStage<Void> stop() {
    return CompletableFuture.completedFuture(null);
  }

  private static <T> CompletionStage<T> removed() {
    return CompletableFuture.failedFuture(
        new ConsensusException(Kind.NOT_NOW, "this peer was removed from its cluster"));
  }
}
