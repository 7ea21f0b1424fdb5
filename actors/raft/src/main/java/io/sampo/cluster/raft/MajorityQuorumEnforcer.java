package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Makes MicroRaft use strict majority quorums. It caps the match index and the leadership
 * acknowledgement in each follower response at the values that a majority of the voters has
 * reached.
 *
 * <p>With an even number of voters, MicroRaft accepts half of them, including the leader, as a
 * quorum (Flexible Paxos). That is safe only while membership is fixed. Two of four voters need not
 * overlap three of five, so a candidate with an uncommitted membership change could win without any
 * voter that stores the latest committed entries (Raft thesis §4.1 assumes majorities).
 *
 * <p>Withheld progress is released by the response that completes the majority. Confined to the
 * Raft thread.
 */
final class MajorityQuorumEnforcer {
  private final RaftNodeImpl node;
  private final RaftState state;
  private final TreeMap<MemberId, VoterProgress> responses = new TreeMap<>();
  private int term;

  /**
   * A voter's actual replication progress in this term, and the possibly lower progress that was
   * reported to MicroRaft.
   */
  private static final class VoterProgress {
    long last;
    long query;
    long flow;
    long forwardedLast;
    long forwardedQuery;
  }

  MajorityQuorumEnforcer(RaftNodeImpl node) {
    this.node = node;
    this.state = node.state();
  }

  /**
   * Passes a follower's response to MicroRaft, capping its match index at what a majority has
   * reached. Returns true if it was capped.
   */
  boolean pass(AppendEntriesSuccessResponse response) {
    if (state.leaderState() == null
        || response.getTerm() != state.term()
        || !state.isVotingMember(response.getSender())) {
      node.handle(response);
      return false;
    }
    if (term != state.term()) {
      term = state.term();
      responses.clear();
    }
    var sender = MicroRaftMemberId.member(response.getSender());
    var reply = responses.computeIfAbsent(sender, _ -> new VoterProgress());
    reply.last = Math.max(reply.last, response.getLastLogIndex());
    reply.query = Math.max(reply.query, response.getQuerySequenceNumber());
    reply.flow = response.getFlowControlSequenceNumber();
    var last = ofMajority(one -> one.last);
    var query = ofMajority(one -> one.query);
    forward(sender, reply, last, query);
    for (var other : List.copyOf(responses.entrySet())) {
      if (Math.min(other.getValue().last, last) > other.getValue().forwardedLast
          || Math.min(other.getValue().query, query) > other.getValue().forwardedQuery) {
        forward(other.getKey(), other.getValue(), last, query);
      }
    }
    return reply.forwardedLast < reply.last || reply.forwardedQuery < reply.query;
  }

  /** Returns the highest index that a voter has acknowledged in this term, or 0. */
  long acknowledgedBy(MemberId voter) {
    var progress = responses.get(voter);
    return progress == null || term != state.term() ? 0 : progress.last;
  }

  /** Stops counting a voter's earlier responses. */
  void forget(MemberId voter) {
    responses.remove(voter);
  }

  /** Returns the highest value reached by a majority of the voters, counting the leader. */
  private long ofMajority(ToLongFunction<VoterProgress> what) {
    var others = state.leaderElectionQuorumSize() - 1;
    return state.remoteVotingMembers().stream()
        .map(voter -> responses.getOrDefault(MicroRaftMemberId.member(voter), new VoterProgress()))
        .map(what::applyAsLong)
        .sorted(Comparator.reverseOrder())
        .skip(others - 1L)
        .findFirst()
        .orElse(0L);
  }

  private void forward(MemberId of, VoterProgress response, long last, long query) {
    RaftEndpoint sender = new MicroRaftMemberId(of);
    if (state.leaderState() == null || !state.isVotingMember(sender)) {
      return;
    }
    response.forwardedLast = Math.max(response.forwardedLast, Math.min(response.last, last));
    response.forwardedQuery = Math.max(response.forwardedQuery, Math.min(response.query, query));
    node.handle(
        MODELS
            .createAppendEntriesSuccessResponseBuilder()
            .setGroupId(node.getGroupId())
            .setSender(sender)
            .setTerm(term)
            .setLastLogIndex(response.forwardedLast)
            .setQuerySequenceNumber(response.forwardedQuery)
            .setFlowControlSequenceNumber(response.flow)
            .build());
  }
}
