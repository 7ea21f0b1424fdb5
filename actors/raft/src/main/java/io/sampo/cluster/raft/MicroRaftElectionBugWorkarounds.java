package io.sampo.cluster.raft;

import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.RaftState;
import java.util.Comparator;
import java.util.Objects;

/**
 * Works around two MicroRaft election bugs: a candidate that never gives up, and a leader that does
 * not step down after losing its quorum. Confined to the Raft thread.
 */
final class MicroRaftElectionBugWorkarounds {
  /** The elections that a candidate may lose in a row before it needs a new pre-vote. */
  private static final int MAX_LOST_ELECTIONS = 3;

  private final RaftNodeImpl node;
  private final FollowerProgress followers;
  private final MicroRaftWorkarounds guards;
  private final RaftState state;
  private int termBeforeCandidacy;

  MicroRaftElectionBugWorkarounds(
      RaftNodeImpl node, FollowerProgress followers, MicroRaftWorkarounds guards) {
    this.node = node;
    this.followers = followers;
    this.guards = guards;
    this.state = node.state();
    this.termBeforeCandidacy = state.term();
  }

  /**
   * Runs once per heartbeat. Ends a candidacy that keeps failing, and makes a leader step down if
   * it has lost its quorum.
   */
  void beat() {
    if (guards.needed(MicroRaftWorkaroundFlag.LEFT_BY_VOTERS, hasLostQuorum())) {
      node.toFollower(state.term());
    }
    limitCandidacy();
  }

  /**
   * Makes a candidate that keeps losing a follower again. It keeps its vote for the current term.
   */
  private void limitCandidacy() {
    boolean keepsLosing =
        state.role() == RaftRole.CANDIDATE
            && state.term() - termBeforeCandidacy > MAX_LOST_ELECTIONS;
    if (guards.needed(MicroRaftWorkaroundFlag.ENDLESS_CANDIDACY, keepsLosing)) {
      node.toFollower(state.term());
    }
    if (state.role() != RaftRole.CANDIDATE) {
      termBeforeCandidacy = state.term();
    }
  }

  /**
   * Returns true if this member is the leader and has not heard from a majority within the leader
   * timeout. The check applies only to groups with learners or an even number of voters, because
   * MicroRaft handles the others correctly.
   */
  private boolean hasLostQuorum() {
    var leader = state.leaderState();
    var others = state.leaderElectionQuorumSize() - 1;
    if (leader == null
        || others == 0
        || (state.memberCount() == state.votingMemberCount()
            && state.leaderElectionQuorumSize() == state.logReplicationQuorumSize())) {
      return false;
    }
    var heard =
        state.remoteVotingMembers().stream()
            .map(leader::getFollowerStateOrNull)
            .filter(Objects::nonNull)
            .map(FollowerState::responseTimestamp)
            .sorted(Comparator.reverseOrder())
            .skip(others - 1L)
            .findFirst();
    return heard.isEmpty() || followers.isSilentSince(heard.get());
  }
}
