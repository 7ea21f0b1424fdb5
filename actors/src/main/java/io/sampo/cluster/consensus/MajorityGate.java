package io.sampo.cluster.consensus;

import static io.sampo.cluster.consensus.ModelCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Enforces strict majority quorums: the leader sees a follower's match index and leadership
 * acknowledgements only up to what a majority of the voters has reached.
 *
 * <p>With an even number of voters, MicroRaft accepts half of them, including the leader, as a
 * quorum (Flexible Paxos). That is safe only while membership is fixed. Two of four voters need not
 * overlap three of five, so a candidate with an uncommitted membership change could win without any
 * voter that stores the latest committed entries (Raft thesis §4.1 assumes majorities).
 *
 * <p>Withheld progress is released by the response that completes the majority. Confined to the
 * Raft thread.
 */
final class MajorityGate {
  private final RaftNodeImpl node;
  private final RaftState state;
  private final TreeMap<MemberId, Answer> answers = new TreeMap<>();
  private int term;

  /** A voter's progress in this term, and how much of it has been forwarded to the leader. */
  private static final class Answer {
    long last;
    long query;
    long flow;
    long toldLast;
    long toldQuery;
  }

  MajorityGate(RaftNodeImpl node) {
    this.node = node;
    this.state = node.state();
  }

  /**
   * Forwards the response and any progress that it releases. Returns true if part of the response
   * was withheld.
   */
  boolean pass(AppendEntriesSuccessResponse response) {
    if (state.leaderState() == null || !state.isVotingMember(response.getSender())) {
      node.handle(response);
      return false;
    }
    if (term != state.term()) {
      term = state.term();
      answers.clear();
    }
    var sender = Endpoint.member(response.getSender());
    var answer = answers.computeIfAbsent(sender, _ -> new Answer());
    answer.last = Math.max(answer.last, response.getLastLogIndex());
    answer.query = Math.max(answer.query, response.getQuerySequenceNumber());
    answer.flow = response.getFlowControlSequenceNumber();
    var last = ofMajority(one -> one.last);
    var query = ofMajority(one -> one.query);
    tell(sender, answer, last, query);
    for (var other : List.copyOf(answers.entrySet())) {
      if (Math.min(other.getValue().last, last) > other.getValue().toldLast
          || Math.min(other.getValue().query, query) > other.getValue().toldQuery) {
        tell(other.getKey(), other.getValue(), last, query);
      }
    }
    return answer.toldLast < answer.last || answer.toldQuery < answer.query;
  }

  /** Returns the highest value reached by a majority of the voters, counting the leader. */
  private long ofMajority(ToLongFunction<Answer> what) {
    var others = state.leaderElectionQuorumSize() - 1;
    return state.remoteVotingMembers().stream()
        .map(voter -> answers.getOrDefault(Endpoint.member(voter), new Answer()))
        .map(what::applyAsLong)
        .sorted(Comparator.reverseOrder())
        .skip(others - 1L)
        .findFirst()
        .orElse(0L);
  }

  private void tell(MemberId of, Answer answer, long last, long query) {
    RaftEndpoint sender = new Endpoint(of);
    if (state.leaderState() == null || !state.isVotingMember(sender)) {
      return;
    }
    answer.toldLast = Math.max(answer.toldLast, Math.min(answer.last, last));
    answer.toldQuery = Math.max(answer.toldQuery, Math.min(answer.query, query));
    node.handle(
        MODELS
            .createAppendEntriesSuccessResponseBuilder()
            .setGroupId(node.getGroupId())
            .setSender(sender)
            .setTerm(term)
            .setLastLogIndex(answer.toldLast)
            .setQuerySequenceNumber(answer.toldQuery)
            .setFlowControlSequenceNumber(answer.flow)
            .build());
  }
}
