package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.RaftGroupOp;
import io.microraft.model.log.BaseLogEntry;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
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
  private final MicroRaftStore store;
  private final Set<MicroRaftWorkaroundFlag> guards;
  private final RaftCounters counters;
  private final MajorityQuorumEnforcer quorumEnforcer;

  /** Term of the leader whose snapshot chunks are being received. */
  private int snapshotLeaderTerm;

  InboundRaftMessageFilter(
      RaftNodeImpl node,
      MicroRaftStore store,
      Set<MicroRaftWorkaroundFlag> guards,
      RaftCounters counters) {
    this.node = node;
    this.state = node.state();
    this.store = store;
    this.guards = guards;
    this.counters = counters;
    this.quorumEnforcer = new MajorityQuorumEnforcer(node);
  }

  void handle(RaftMessage message) throws IOException {
    if (RaftNodeStatus.isTerminal(node.getStatus())) {
      return;
    }
    boolean startsElection =
        message instanceof PreVoteResponse || message instanceof TriggerLeaderElectionRequest;
    if (needed(MicroRaftWorkaroundFlag.DEMOTED_CANDIDATE, startsElection && isDemoted(state))) {
      return;
    }
    switch (message) {
      case AppendEntriesRequest request -> append(request);
      case InstallSnapshotRequest request -> snapshot(request);
      case AppendEntriesSuccessResponse response -> respond(response);
      case AppendEntriesFailureResponse reply -> rejected(reply);
      case InstallSnapshotResponse answer -> respond(withoutQuery(answer));
      case PreVoteResponse answer -> preVoted(answer);
      default -> node.handle(message); // MicroRaft checks the terms of votes itself
    }
  }

  /** Returns true if this member has no vote although MicroRaft still treats it as a follower. */
  static boolean isDemoted(RaftState state) {

    return state.role() == RaftRole.FOLLOWER && !state.isVotingMember(state.localEndpoint());
  }

  private boolean needed(MicroRaftWorkaroundFlag guard, boolean condition) {
    if (condition && guards.contains(guard)) {
      counters.hit(guard);
      return true;
    }
    return false;
  }

  private void respond(RaftMessage response) {
    if (needed(MicroRaftWorkaroundFlag.STALE_ANSWER, response.getTerm() < state.term())) {
      return;
    }
    if (guards.contains(MicroRaftWorkaroundFlag.MAJORITY)
        && response instanceof AppendEntriesSuccessResponse appended) {
      if (quorumEnforcer.pass(appended)) {
        counters.hit(MicroRaftWorkaroundFlag.MAJORITY);
      }
    } else {
      node.handle(response);
    }
  }

  /**
   * Passes a follower's AppendEntries rejection to MicroRaft. The ReadIndex acknowledgement is
   * removed from the response, because it would bypass the majority check. The next AppendEntries
   * requests the acknowledgement again.
   */
  private void rejected(AppendEntriesFailureResponse response) {
    long rejectedIndex = stepBack(response);
    respond(
        MODELS
            .createAppendEntriesFailureResponseBuilder()
            .setGroupId(response.getGroupId())
            .setSender(response.getSender())
            .setTerm(response.getTerm())
            .setExpectedNextIndex(rejectedIndex)
            .setQuerySequenceNumber(
                guards.contains(MicroRaftWorkaroundFlag.MAJORITY)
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
    if (needed(MicroRaftWorkaroundFlag.SLOW_BACKTRACKING, further < rejected)) {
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
    if (needed(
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
    return !guards.contains(MicroRaftWorkaroundFlag.MAJORITY)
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
    if (needed(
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

  // --- appends

  private void append(AppendEntriesRequest request) {
    if (request.getTerm() < state.term()) {
      node.handle(request);
      return;
    }
    var latest = withMonotonicCommitIndex(withMembersCommitted(request));
    if (needed(MicroRaftWorkaroundFlag.STUCK_FOLLOWER, isPreviousEntryCompacted(latest))) {
      appendAboveSnapshot(latest);
    } else {
      node.handle(latest);
    }
  }

  /**
   * Adjusts an AppendEntries request so that it cannot move the local commit index backwards. That
   * could happen if the request's last entry precedes the commit index.
   */
  private AppendEntriesRequest withMonotonicCommitIndex(AppendEntriesRequest request) {
    var end = request.getPreviousLogIndex() + request.getLogEntries().size();
    return needed(
            MicroRaftWorkaroundFlag.COMMIT_GOES_BACK,
            end < state.commitIndex() && request.getCommitIndex() > state.commitIndex())
        ? copy(request, state.commitIndex())
        : request;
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
    return needed(
            MicroRaftWorkaroundFlag.LATEST_MEMBERS,
            committed > state.commitIndex() && committed > request.getCommitIndex())
        ? copy(request, committed)
        : request;
  }

  private static AppendEntriesRequest copy(AppendEntriesRequest request, long commitIndex) {
    return copy(
        request,
        request.getPreviousLogIndex(),
        request.getPreviousLogTerm(),
        request.getLogEntries(),
        commitIndex);
  }

  private static AppendEntriesRequest copy(
      AppendEntriesRequest request,
      long previousIndex,
      int previousTerm,
      List<LogEntry> entries,
      long commitIndex) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(previousIndex)
        .setPreviousLogTerm(previousTerm)
        .setLogEntries(entries)
        .setCommitIndex(commitIndex)
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  /**
   * Returns true if the request's previous entry is compacted into the snapshot, where MicroRaft
   * cannot compare it.
   */
  private boolean isPreviousEntryCompacted(AppendEntriesRequest request) {
    var log = state.log();
    var previous = request.getPreviousLogIndex();
    return previous < log.snapshotIndex()
        ? !log.containsLogEntry(previous)
        : previous == log.snapshotIndex()
            && log.lastLogOrSnapshotIndex() > previous
            && !log.containsLogEntry(previous)
            && request.getPreviousLogTerm() == log.snapshotEntry().getTerm();
  }

  /**
   * Rewrites the append to start after the local snapshot and after any entries already stored.
   * This is safe because the leader has every committed entry, including those in the snapshot.
   */
  private void appendAboveSnapshot(AppendEntriesRequest request) {
    var log = state.log();
    var entries = request.getLogEntries();
    BaseLogEntry matched = log.snapshotEntry();
    var next = 0;
    while (next < entries.size() && isHeld(log, entries.get(next))) {
      if (entries.get(next).getIndex() > matched.getIndex()) {
        matched = entries.get(next);
      }
      next++;
    }
    if (next == entries.size() && matched.getIndex() == log.snapshotIndex()) {
      acceptLeader(request);
      if (log.lastLogOrSnapshotIndex() > matched.getIndex()) {
        // MicroRaft cannot match against the snapshot's last entry, so respond directly.
        respondAppended(request, matched.getIndex());
        return;
      }
    } else if (next < entries.size()
        && matched.getIndex() == log.snapshotIndex()
        && log.lastLogOrSnapshotIndex() > matched.getIndex()) {
      acceptLeader(request);
      truncate(matched.getIndex() + 1);
    }
    node.handle(
        copy(
            request,
            matched.getIndex(),
            matched.getTerm(),
            entries.subList(next, entries.size()),
            request.getCommitIndex()));
  }

  private static boolean isHeld(RaftLog log, LogEntry entry) {
    if (entry.getIndex() <= log.snapshotIndex()) {
      return true;
    }
    var own = log.getLogEntry(entry.getIndex());
    return own != null && own.getTerm() == entry.getTerm();
  }

  private void respondAppended(AppendEntriesRequest request, long lastIndex) {
    node.send(
        request.getSender(),
        MODELS
            .createAppendEntriesSuccessResponseBuilder()
            .setGroupId(node.getGroupId())
            .setSender(node.getLocalEndpoint())
            .setTerm(state.term())
            .setLastLogIndex(lastIndex)
            .setQuerySequenceNumber(request.getQuerySequenceNumber())
            .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
            .build());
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
    if (from <= state.commitIndex()) {
      throw new IllegalStateException(
          "entry %d contradicts the leader and is committed here".formatted(from));
    }
    var dropped = state.log().truncateEntriesFrom(from);
    state.invalidateFuturesFrom(from, new IndeterminateStateException());
    if (dropped.stream().anyMatch(entry -> entry.getOperation() instanceof RaftGroupOp)
        && state.effectiveGroupMembers() != state.committedGroupMembers()) {
      node.setStatus(RaftNodeStatus.ACTIVE);
      node.revertGroupMembers();
    }
    state.log().flush();
  }

  // --- snapshots

  private void snapshot(InstallSnapshotRequest request) throws IOException {
    if (needed(MicroRaftWorkaroundFlag.MIXED_SNAPSHOT, !request.isSenderLeader())) {
      return; // the sender is no longer the leader
    }
    if (request.getTerm() < state.term()
        || !request.isSenderLeader()
        || request.getSnapshotIndex() <= state.commitIndex()) {
      node.handle(request);
      return;
    }
    if (needed(MicroRaftWorkaroundFlag.CONTRADICTED_SUFFIX, holdsLastEntry(request))) {
      node.handle(asAppend(request));
      return;
    }
    acceptLeader(request);
    var contradicted =
        firstConflictingIndex(request.getSnapshotIndex(), request.getGroupMembersView());
    if (needed(
        MicroRaftWorkaroundFlag.CONTRADICTED_SUFFIX,
        contradicted <= state.log().lastLogOrSnapshotIndex())) {
      truncate(contradicted);
    }
    startOverAfterAnotherLeader(request);
    node.handle(request);
  }

  /**
   * Returns true if the log contains the snapshot's last entry. All earlier entries then match too
   * (Raft §5.3) and are committed.
   */
  private boolean holdsLastEntry(InstallSnapshotRequest request) {
    var own = state.log().getLogEntry(request.getSnapshotIndex());
    return own != null && own.getTerm() == request.getSnapshotTerm();
  }

  private static AppendEntriesRequest asAppend(InstallSnapshotRequest request) {
    return MODELS
        .createAppendEntriesRequestBuilder()
        .setGroupId(request.getGroupId())
        .setSender(request.getSender())
        .setTerm(request.getTerm())
        .setPreviousLogIndex(request.getSnapshotIndex())
        .setPreviousLogTerm(request.getSnapshotTerm())
        .setLogEntries(List.of())
        .setCommitIndex(request.getSnapshotIndex())
        .setQuerySequenceNumber(request.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber())
        .build();
  }

  /**
   * Returns the index of the first local entry that conflicts with the leader's snapshot. An entry
   * conflicts if it has the snapshot's last index but a different term, or if it is a membership
   * change that the snapshot lacks.
   */
  private long firstConflictingIndex(long snapshotIndex, RaftGroupMembersView members) {
    var from =
        state.log().containsLogEntry(snapshotIndex)
            ? snapshotIndex
            : state.log().lastLogOrSnapshotIndex() + 1;
    var prepared = state.effectiveGroupMembers();
    return prepared != state.committedGroupMembers()
            && prepared.getLogIndex() > members.getLogIndex()
        ? Math.min(from, prepared.getLogIndex())
        : from;
  }

  private void startOverAfterAnotherLeader(InstallSnapshotRequest request) throws IOException {
    var collector = state.snapshotChunkCollector();
    if (collector != null
        && needed(
            MicroRaftWorkaroundFlag.MIXED_SNAPSHOT, snapshotLeaderTerm != request.getTerm())) {
      store.deleteSnapshotChunks(collector.getSnapshotIndex(), collector.getChunkCount());
      state.snapshotChunkCollector(null);
    }
    snapshotLeaderTerm = request.getTerm();
  }
}
