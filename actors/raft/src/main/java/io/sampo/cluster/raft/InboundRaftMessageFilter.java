package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.RaftGroupOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Filters and rewrites incoming Raft messages to work around the MicroRaft bugs listed in {@link
 * MicroRaftWorkaroundFlag}. Confined to the Raft thread.
 */
final class InboundRaftMessageFilter {
  private static final Logger LOG = LoggerFactory.getLogger(InboundRaftMessageFilter.class);

  private final RaftNodeImpl node;
  private final RaftState state;
  private final HistoryTracker history;
  private final MicroRaftWorkarounds guards;
  private final MajorityQuorumEnforcer quorumEnforcer;

  /** The highest commit index that a leader has sent. */
  private long announcedCommit;

  InboundRaftMessageFilter(RaftNodeImpl node, HistoryTracker history, MicroRaftWorkarounds guards) {
    this.node = node;
    this.state = node.state();
    this.history = history;
    this.guards = guards;
    this.quorumEnforcer = new MajorityQuorumEnforcer(node);
  }

  void handle(RaftMessage message, @Nullable LogHistory ofSender) {
    if (RaftNodeStatus.isTerminal(node.getStatus())) {
      return;
    }
    boolean startsElection =
        message instanceof PreVoteResponse || message instanceof TriggerLeaderElectionRequest;
    if (guards.needed(
        MicroRaftWorkaroundFlag.DEMOTED_CANDIDATE, startsElection && isDemoted(state))) {
      return;
    }
    if (guards.needed(
        MicroRaftWorkaroundFlag.FORKED_HISTORY,
        (startsElection && lacksAppliedEntries())
            || (ofSender != null && contradictsApplied(message, ofSender)))) {
      return;
    }
    if (ofSender != null && isFromLeader(message)) {
      forgetLeaderOfReusedTerm(message);
      truncateReusedTerm(message, ofSender);
    }
    switch (message) {
      case AppendEntriesRequest request -> append(request);
      case InstallSnapshotRequest request -> snapshot(request);
      case AppendEntriesSuccessResponse response -> appended(response);
      case AppendEntriesFailureResponse reply -> rejected(reply);
      case InstallSnapshotResponse answer -> node.handle(withoutQuery(answer));
      case PreVoteResponse answer -> preVoted(answer);
      default -> node.handle(message); // MicroRaft checks the terms of votes itself
    }
  }

  /** Returns true if this member has no vote although MicroRaft still treats it as a follower. */
  static boolean isDemoted(RaftState state) {
    return state.role() == RaftRole.FOLLOWER && !state.isVotingMember(state.localEndpoint());
  }

  private void appended(AppendEntriesSuccessResponse response) {
    if (!guards.isEnabled(MicroRaftWorkaroundFlag.MAJORITY)) {
      node.handle(response);
    } else if (quorumEnforcer.pass(response)) {
      guards.hit(MicroRaftWorkaroundFlag.MAJORITY);
    }
  }

  /**
   * Passes a follower's AppendEntries rejection to MicroRaft. The ReadIndex acknowledgement is
   * removed from the response, because it would bypass the majority check. The next AppendEntries
   * requests the acknowledgement again.
   */
  private void rejected(AppendEntriesFailureResponse response) {
    long rejectedIndex = stepBack(response);
    node.handle(
        MODELS
            .createAppendEntriesFailureResponseBuilder()
            .setGroupId(response.getGroupId())
            .setSender(response.getSender())
            .setTerm(response.getTerm())
            .setExpectedNextIndex(rejectedIndex)
            .setQuerySequenceNumber(
                guards.isEnabled(MicroRaftWorkaroundFlag.MAJORITY)
                    ? 0
                    : response.getQuerySequenceNumber())
            .setFlowControlSequenceNumber(response.getFlowControlSequenceNumber())
            .build());
  }

  /**
   * Backtracks exponentially from the end of the log to find the follower's last matching entry.
   * Stops at the snapshot index, to avoid sending a snapshot unnecessarily.
   *
   * @return the index to report as rejected; MicroRaft retries with the one before it
   */
  private long stepBack(AppendEntriesFailureResponse response) {
    long rejected = response.getExpectedNextIndex();
    var leader = state.leaderState();
    var follower = leader == null ? null : leader.getFollowerStateOrNull(response.getSender());
    if (follower == null
        || response.getTerm() != state.term()
        || rejected != follower.nextIndex()) {
      return rejected;
    }
    forgetLostEntries(MicroRaftMemberId.member(response.getSender()), follower, rejected - 1);
    long distance = state.log().lastLogOrSnapshotIndex() + 1 - rejected;
    long least = Math.max(state.log().snapshotIndex(), follower.matchIndex()) + 2;
    long further = Math.max(rejected - distance, least);
    if (guards.needed(MicroRaftWorkaroundFlag.SLOW_BACKTRACKING, further < rejected)) {
      follower.nextIndex(further);
    }
    return follower.nextIndex();
  }

  /**
   * Treats a follower that rejects an entry it has acknowledged as a new leader would: nothing is
   * known to match. A lower match index can only delay commits, so this is also safe if the
   * rejection is merely late.
   */
  private void forgetLostEntries(MemberId member, FollowerState follower, long missingIndex) {
    long acknowledged = Math.max(follower.matchIndex(), quorumEnforcer.acknowledgedBy(member));
    if (guards.needed(
        MicroRaftWorkaroundFlag.ROLLED_BACK_FOLLOWER,
        missingIndex > 0 && missingIndex <= acknowledged)) {
      LOG.warn(
          "Peer {} lacks Raft log entry {}, which it has acknowledged. It may have started from an"
              + " old copy of its storage. Sending the missing entries again",
          member,
          missingIndex);
      follower.matchIndex(0);
      quorumEnforcer.forget(member);
    }
  }

  private RaftMessage withoutQuery(InstallSnapshotResponse response) {
    return !guards.isEnabled(MicroRaftWorkaroundFlag.MAJORITY)
        ? response
        : MODELS
            .createInstallSnapshotResponseBuilder()
            .setGroupId(response.getGroupId())
            .setSender(response.getSender())
            .setTerm(response.getTerm())
            .setSnapshotIndex(response.getSnapshotIndex())
            .setRequestedSnapshotChunkIndex(response.getRequestedSnapshotChunkIndex())
            .setQuerySequenceNumber(0)
            .setFlowControlSequenceNumber(response.getFlowControlSequenceNumber())
            .build();
  }

  /**
   * Handles a pre-vote response. If it shows that this follower's term is outdated, adopts the
   * responder's term, which MicroRaft fails to do.
   */
  private void preVoted(PreVoteResponse response) {
    if (guards.needed(
        MicroRaftWorkaroundFlag.UNHEARD_TERM,
        !response.isGranted()
            && response.getTerm() > state.term() + 1
            && state.role() == RaftRole.FOLLOWER
            && state.isKnownMember(response.getSender()))) {
      node.toFollower(response.getTerm());
    } else {
      node.handle(response);
    }
  }

  // --- histories

  /**
   * The state can be ahead of the log, after a snapshot or if a leader crashed before its flush.
   */
  private boolean lacksAppliedEntries() {
    return state.log().lastLogOrSnapshotIndex() < history.applied().end();
  }

  /**
   * Lets two requests from a merely shorter log through, which MicroRaft answers correctly: one of
   * the accepted leader that was overtaken, and a pre-vote, whose rejection tells the term.
   */
  private boolean contradictsApplied(RaftMessage request, LogHistory ofSender) {
    boolean mayBeShorter =
        request instanceof PreVoteRequest
            ? !lacksAppliedEntries()
            : isFromLeader(request)
                && request.getTerm() == state.term()
                && request.getSender().equals(state.leader());
    return mayBeShorter
        ? ofSender.conflictsWith(history.applied())
        : ofSender.lacks(history.applied());
  }

  private boolean isFromLeader(RaftMessage message) {
    return message.getTerm() >= state.term()
        && (message instanceof AppendEntriesRequest
            || (message instanceof InstallSnapshotRequest request && request.isSenderLeader()));
  }

  /** MicroRaft asserts that a term has one leader, but a restored majority can elect a second. */
  private void forgetLeaderOfReusedTerm(RaftMessage message) {
    var known = state.leader();
    if (guards.needed(
        MicroRaftWorkaroundFlag.REUSED_TERM,
        message.getTerm() == state.term() && known != null && !known.equals(message.getSender()))) {
      node.toFollower(state.term());
      node.leader(null);
    }
  }

  /** Drops the unapplied entries that have the index and term of the leader's, but are others. */
  private void truncateReusedTerm(RaftMessage message, LogHistory ofLeader) {
    long unapplied = history.applied().end() + 1;
    long index = history.logged().since(unapplied).findReusedTerm(ofLeader).orElse(0);
    if (guards.needed(MicroRaftWorkaroundFlag.REUSED_TERM, index >= unapplied)) {
      acceptLeader(message);
      truncate(index);
    }
  }

  // --- appends

  boolean isOutdatedSoleVoter() {
    return guards.needed(
        MicroRaftWorkaroundFlag.OUTDATED_SOLE_VOTER,
        state.leaderState() == null
            && state.votingMemberCount() == 1
            && state.isVotingMember(state.localEndpoint())
            && state.log().lastLogOrSnapshotIndex() < announcedCommit);
  }

  private void append(AppendEntriesRequest request) {
    announcedCommit = Math.max(announcedCommit, request.getCommitIndex());
    node.handle(request.getTerm() < state.term() ? request : withMembersCommitted(request));
  }

  /**
   * If the request contains a membership change, raises its commit index to cover the preceding
   * membership change. This is safe because a leader appends a change only after the preceding one
   * is committed.
   */
  private AppendEntriesRequest withMembersCommitted(AppendEntriesRequest request) {
    var changes =
        request.getLogEntries().stream()
            .filter(entry -> entry.getOperation() instanceof RaftGroupOp)
            .map(LogEntry::getIndex)
            .toList();
    if (changes.isEmpty()) {
      return request;
    }
    var prepared = state.effectiveGroupMembers().getLogIndex();
    // Find the membership change before the newest one, in the request or in the local log.
    var committed =
        changes.size() > 1
            ? changes.get(changes.size() - 2)
            : prepared <= request.getPreviousLogIndex() ? prepared : 0;
    return guards.needed(
            MicroRaftWorkaroundFlag.LATEST_MEMBERS,
            committed > state.commitIndex() && committed > request.getCommitIndex())
        ? withCommitIndex(request, committed)
        : request;
  }

  private static AppendEntriesRequest withCommitIndex(
      AppendEntriesRequest request, long commitIndex) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(request.getPreviousLogIndex())
        .setPreviousLogTerm(request.getPreviousLogTerm())
        .setLogEntries(request.getLogEntries())
        .setCommitIndex(commitIndex)
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  // --- snapshots

  private void snapshot(InstallSnapshotRequest request) {
    if (guards.needed(MicroRaftWorkaroundFlag.MIXED_SNAPSHOT, !request.isSenderLeader())) {
      return; // the sender is no longer the leader
    }
    if (guards.needed(MicroRaftWorkaroundFlag.CONTRADICTED_SUFFIX, contradictsLog(request))) {
      acceptLeader(request);
      truncate(request.getSnapshotIndex());
    }
    node.handle(request);
  }

  /** Returns true if the current leader's snapshot ends in another entry than the log has there. */
  private boolean contradictsLog(InstallSnapshotRequest request) {
    var index = request.getSnapshotIndex();
    return request.isSenderLeader()
        && request.getTerm() >= state.term()
        && index > state.commitIndex()
        && state.log().containsLogEntry(index)
        && !node.isSnapshotMatchingLog(index, request.getSnapshotTerm());
  }

  /** Accepts the sender as leader, as MicroRaft does for any leader message with a current term. */
  private void acceptLeader(RaftMessage message) {
    if (message.getTerm() > state.term()
        || (state.role() != RaftRole.FOLLOWER && state.role() != RaftRole.LEARNER)) {
      node.toFollower(message.getTerm());
    }
    if (!message.getSender().equals(state.leader())) {
      node.leader(message.getSender());
    }
    node.leaderHeartbeatReceived();
  }

  /** Durably truncates the entries that conflict with the leader's log (Raft §5.3). */
  private void truncate(long from) {
    var dropped = state.log().truncateEntriesFrom(from);
    state.invalidateFuturesFrom(from, new IndeterminateStateException());
    node.revertPreparedGroupOp(dropped);
    state.log().flush();
  }
}
