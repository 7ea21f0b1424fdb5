package io.sampo.cluster.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.MembershipChangeTask;
import io.microraft.impl.task.ReplicateTask;
import io.microraft.impl.task.TransferLeadershipTask;
import io.microraft.impl.util.OrderedFuture;
import io.sampo.cluster.raft.ConsensusException.Kind;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Validates and runs membership changes and leadership transfers. Confined to the Raft thread. */
final class MembershipChanger {

  private final RaftNodeImpl node;
  private final FollowerProgress followers;
  private final MicroRaftWorkarounds guards;
  private final RaftState state;

  MembershipChanger(RaftNodeImpl node, FollowerProgress followers, MicroRaftWorkarounds guards) {
    this.node = node;
    this.followers = followers;
    this.guards = guards;
    this.state = node.state();
  }

  /** Starts a change. The future fails with {@link ConsensusException} if it is not allowed. */
  CompletableFuture<?> make(MembershipChange change) {
    if (state.role() != RaftRole.LEADER) {
      return CompletableFuture.failedFuture(node.newNotLeaderException());
    }
    var member = new MicroRaftMemberId(change.member());
    boolean isLeaving =
        change instanceof MembershipChange.Remove && member.equals(state.localEndpoint());
    if (guards.needed(MicroRaftWorkaroundFlag.LEAVING_LEADER, isLeaving)) {
      return handOver();
    }
    var rejection = validate(change, member);
    if (rejection != null) {
      return CompletableFuture.failedFuture(rejection);
    }
    return switch (change) {
      case MembershipChange.AddLearner _, MembershipChange.Demote _ -> makeLearner(member);
      case MembershipChange.Promote _ ->
          run(member, MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER);
      case MembershipChange.Remove _ -> run(member, MembershipChangeMode.REMOVE_MEMBER);
    };
  }

  private CompletableFuture<?> run(MicroRaftMemberId member, MembershipChangeMode mode) {
    var future = new OrderedFuture<Object>();
    new MembershipChangeTask(
            node, future, member, mode, state.committedGroupMembers().getLogIndex())
        .run();
    return future;
  }

  /**
   * Appends the membership entry directly, because MicroRaft's own task allows two learners and no
   * demotion. {@link ReplicateTask} still admits only one uncommitted change.
   */
  private CompletableFuture<?> makeLearner(MicroRaftMemberId member) {
    var members = new LinkedHashSet<>(state.members());
    members.add(member);
    var voters = new LinkedHashSet<>(state.votingMembers());
    voters.remove(member);
    var operation =
        RaftEntryAndSnapshotCodec.MODELS
            .createUpdateRaftGroupMembersOpBuilder()
            .setMembers(members)
            .setVotingMembers(voters)
            .setEndpoint(member)
            .setMode(MembershipChangeMode.ADD_LEARNER)
            .build();
    var future = new OrderedFuture<Object>();
    new ReplicateTask(node, operation, future).run();
    return future;
  }

  /**
   * Transfers leadership to the responsive voter with the longest log, then fails so that the
   * caller retries on the new leader. A transfer to a dead voter would block the log for a timeout.
   */
  private CompletableFuture<?> handOver() {
    var responses = followers.lastResponseTimes();
    var successor =
        followers.matched().entrySet().stream()
            .filter(follower -> state.isVotingMember(new MicroRaftMemberId(follower.getKey())))
            .filter(follower ->
                responses.containsKey(follower.getKey())
                    && !followers.isSilentSince(responses.get(follower.getKey())))
            .max(
                Map.Entry.<MemberId, Long>comparingByValue()
                    .thenComparing(follower -> responses.getOrDefault(follower.getKey(), 0L)));
    if (successor.isEmpty()) {
      return CompletableFuture.failedFuture(
          state.votingMemberCount() == 1
              ? new ConsensusException(Kind.REFUSED, "the only voter cannot be removed")
              : new ConsensusException(Kind.NOT_NOW, "no other voter responds"));
    }
    return transferLeadership(successor.get().getKey())
        .handle((_, e) -> {
          throw e == null
              ? new ConsensusException(
                  Kind.NOT_LEADER, "the leadership is handed over: its new holder can do it")
              : new ConsensusException(Kind.NOT_NOW, "no leader removes itself: " + e);
        });
  }

  private @Nullable ConsensusException validate(MembershipChange change, MicroRaftMemberId member) {
    return switch (change) {
      case MembershipChange.AddLearner _
          when state.isKnownMember(member) || state.initialMembers().isKnownMember(member) ->
          new ConsensusException(Kind.REFUSED, change.member() + " has joined before");
      case MembershipChange.AddLearner _ -> null;
      case MembershipChange.Remove _ -> validateRemoval(member);
      case MembershipChange.Promote _ -> validatePromotion(member);
      case MembershipChange.Demote _ -> validateDemotion(member);
    };
  }

  private @Nullable ConsensusException validateRemoval(MicroRaftMemberId member) {
    var transfer = state.leadershipTransferState();
    boolean isSuccessor = transfer != null && transfer.endpoint().equals(member);
    return guards.needed(MicroRaftWorkaroundFlag.REMOVED_SUCCESSOR, isSuccessor)
        ? new ConsensusException(Kind.NOT_NOW, member.member() + " is about to lead")
        : null;
  }

  /**
   * One of two voters cannot be demoted. If only it stored the entry, it would not stand for
   * election, and would deny its vote to the other, whose log is shorter (Raft thesis §4.2.2).
   */
  private @Nullable ConsensusException validateDemotion(MicroRaftMemberId voter) {
    return voter.equals(state.localEndpoint())
            || !state.isVotingMember(voter)
            || state.votingMemberCount() <= 2
        ? new ConsensusException(Kind.REFUSED, voter.member() + " cannot be demoted")
        : null;
  }

  private @Nullable ConsensusException validatePromotion(MicroRaftMemberId learner) {
    if (!state.isKnownMember(learner) || state.isVotingMember(learner)) {
      return new ConsensusException(Kind.REFUSED, learner.member() + " is no learner");
    }
    var follower = state.leaderState().getFollowerStateOrNull(learner);
    boolean lags =
        follower == null
            || follower.matchIndex() < state.commitIndex()
            || followers.isSilentSince(follower.responseTimestamp());
    return guards.needed(MicroRaftWorkaroundFlag.CAUGHT_UP_VOTER, lags)
        ? new ConsensusException(
            Kind.NOT_NOW, learner.member() + " has not caught up, or is silent")
        : null;
  }

  CompletableFuture<?> transferLeadership(MemberId to) {
    var future = new OrderedFuture<Object>();
    new TransferLeadershipTask(node, new MicroRaftMemberId(to), future).run();
    return future;
  }
}
