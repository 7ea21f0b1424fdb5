package io.sampo.cluster.consensus;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.MembershipChangeTask;
import io.microraft.impl.task.TransferLeadershipTask;
import io.microraft.impl.util.OrderedFuture;
import io.sampo.cluster.consensus.ConsensusException.Kind;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Validates and runs membership changes and leadership transfers. Confined to the Raft thread. */
final class MembershipChanges {
  private static final int MAX_LEARNERS = 2;

  private final RaftNodeImpl node;
  private final Endpoint self;
  private final Followers followers;
  private final Set<Guard> guards;
  private final RaftCounters counters;
  private final RaftState state;

  MembershipChanges(
      RaftNodeImpl node,
      Endpoint self,
      Followers followers,
      Set<Guard> guards,
      RaftCounters counters) {
    this.node = node;
    this.self = self;
    this.followers = followers;
    this.guards = guards;
    this.counters = counters;
    this.state = node.state();
  }

  /**
   * Starts a membership change. The future fails with a {@link ConsensusException} if the change is
   * not allowed.
   */
  CompletableFuture<?> make(MembershipChange change) {
    if (state.role() == RaftRole.LEADER) {
      if (change.equals(new MembershipChange.Remove(self.member()))
          && guards.contains(Guard.LEAVING_LEADER)) {
        counters.hit(Guard.LEAVING_LEADER);
        return handOver();
      }
      var refusal = whyNot(change);
      if (refusal != null) {
        return CompletableFuture.failedFuture(refusal);
      }
    }
    var mode =
        switch (change) {
          case MembershipChange.AddLearner _ -> MembershipChangeMode.ADD_LEARNER;
          case MembershipChange.Promote _ -> MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
          case MembershipChange.Remove _ -> MembershipChangeMode.REMOVE_MEMBER;
        };
    var future = new OrderedFuture<Object>();
    new MembershipChangeTask(
            node,
            future,
            new Endpoint(change.member()),
            mode,
            state.committedGroupMembers().getLogIndex())
        .run();
    return future;
  }

  /**
   * Transfers leadership to the voter with the longest log, then fails so that the caller retries
   * on the new leader.
   */
  private CompletableFuture<?> handOver() {
    var heir =
        followers.matched().entrySet().stream()
            .filter(follower -> state.isVotingMember(new Endpoint(follower.getKey())))
            .max(Map.Entry.comparingByValue());
    if (heir.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ConsensusException(Kind.REFUSED, "the only voter cannot be removed"));
    }
    return transferLeadership(heir.get().getKey())
        .handle(
            (_, e) -> {
              throw e == null
                  ? new ConsensusException(
                      Kind.NOT_LEADER, "the leadership is handed over: its new holder can do it")
                  : new ConsensusException(Kind.NOT_NOW, "no leader removes itself: " + e);
            });
  }

  private @Nullable ConsensusException whyNot(MembershipChange change) {
    var now = state.effectiveGroupMembers();
    return switch (change) {
      case MembershipChange.AddLearner _
          when now.getMembers().size() - now.getVotingMembers().size() >= MAX_LEARNERS ->
          new ConsensusException(Kind.NOT_NOW, "there are two learners already");
      case MembershipChange.AddLearner _, MembershipChange.Remove _ -> null;
      case MembershipChange.Promote(var member) -> whyNoVoter(new Endpoint(member));
    };
  }

  private @Nullable ConsensusException whyNoVoter(Endpoint learner) {
    if (!state.isKnownMember(learner) || state.isVotingMember(learner)) {
      return new ConsensusException(Kind.REFUSED, learner.member() + " is no learner");
    }
    if (!guards.contains(Guard.CAUGHT_UP_VOTER)) {
      return null;
    }
    var follower = state.leaderState().getFollowerStateOrNull(learner);
    if (follower == null
        || follower.matchIndex() < state.commitIndex()
        || followers.isSilentSince(follower.responseTimestamp())) {
      counters.hit(Guard.CAUGHT_UP_VOTER);
      return new ConsensusException(
          Kind.NOT_NOW, learner.member() + " has not caught up, or is silent");
    }
    return null;
  }

  CompletableFuture<?> transferLeadership(MemberId to) {
    var future = new OrderedFuture<Object>();
    new TransferLeadershipTask(node, new Endpoint(to), future).run();
    return future;
  }
}
