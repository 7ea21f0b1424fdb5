package io.sampo.cluster.control.consensus;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.MembershipChangeTask;
import io.microraft.impl.task.TransferLeadershipTask;
import io.microraft.impl.util.OrderedFuture;
import io.sampo.cluster.control.consensus.ConsensusException.Kind;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Validates and runs membership changes and leadership transfers. Confined to the Raft thread. */
final class MembershipChanger {
  private static final int MAX_LEARNERS = 2;

  private final RaftNodeImpl node;
  private final RaftMemberEndpoint self;
  private final FollowerProgress followers;
  private final Set<MicroRaftWorkaround> guards;
  private final RaftCounters counters;
  private final RaftState state;

  MembershipChanger(
      RaftNodeImpl node,
      RaftMemberEndpoint self,
      FollowerProgress followers,
      Set<MicroRaftWorkaround> guards,
      RaftCounters counters) {
    this.node = node;
    this.self = self;
    this.followers = followers;
    this.guards = guards;
    this.counters = counters;
    this.state = node.state();
  }

  /** Starts a change. The future fails with {@link ConsensusException} if it is not allowed. */
  CompletableFuture<?> make(MembershipChange change) {
    if (state.role() == RaftRole.LEADER) {
      if (change.equals(new MembershipChange.Remove(self.member()))
          && guards.contains(MicroRaftWorkaround.LEAVING_LEADER)) {
        counters.hit(MicroRaftWorkaround.LEAVING_LEADER);
        return handOver();
      }
      var rejection = validate(change);
      if (rejection != null) {
        return CompletableFuture.failedFuture(rejection);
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
            new RaftMemberEndpoint(change.member()),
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
    var successor =
        followers.matched().entrySet().stream()
            .filter(follower -> state.isVotingMember(new RaftMemberEndpoint(follower.getKey())))
            .max(Map.Entry.comparingByValue());
    if (successor.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ConsensusException(Kind.REFUSED, "the only voter cannot be removed"));
    }
    return transferLeadership(successor.get().getKey())
        .handle(
            (_, e) -> {
              throw e == null
                  ? new ConsensusException(
                      Kind.NOT_LEADER, "the leadership is handed over: its new holder can do it")
                  : new ConsensusException(Kind.NOT_NOW, "no leader removes itself: " + e);
            });
  }

  private @Nullable ConsensusException validate(MembershipChange change) {
    var now = state.effectiveGroupMembers();
    return switch (change) {
      case MembershipChange.AddLearner _
          when now.getMembers().size() - now.getVotingMembers().size() >= MAX_LEARNERS ->
          new ConsensusException(Kind.NOT_NOW, "there are two learners already");
      case MembershipChange.AddLearner _, MembershipChange.Remove _ -> null;
      case MembershipChange.Promote(var member) ->
          validatePromotion(new RaftMemberEndpoint(member));
    };
  }

  private @Nullable ConsensusException validatePromotion(RaftMemberEndpoint learner) {
    if (!state.isKnownMember(learner) || state.isVotingMember(learner)) {
      return new ConsensusException(Kind.REFUSED, learner.member() + " is no learner");
    }
    if (!guards.contains(MicroRaftWorkaround.CAUGHT_UP_VOTER)) {
      return null;
    }
    var follower = state.leaderState().getFollowerStateOrNull(learner);
    if (follower == null
        || follower.matchIndex() < state.commitIndex()
        || followers.isSilentSince(follower.responseTimestamp())) {
      counters.hit(MicroRaftWorkaround.CAUGHT_UP_VOTER);
      return new ConsensusException(
          Kind.NOT_NOW, learner.member() + " has not caught up, or is silent");
    }
    return null;
  }

  CompletableFuture<?> transferLeadership(MemberId to) {
    var future = new OrderedFuture<Object>();
    new TransferLeadershipTask(node, new RaftMemberEndpoint(to), future).run();
    return future;
  }
}
