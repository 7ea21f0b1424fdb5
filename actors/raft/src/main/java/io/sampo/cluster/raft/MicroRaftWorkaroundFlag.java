package io.sampo.cluster.raft;

import java.util.EnumSet;
import java.util.Set;

/**
 * The workarounds for bugs and gaps in MicroRaft 0.7. Each constant describes the problem and links
 * to its fix. Tests disable one workaround at a time to prove that it is needed.
 */
enum MicroRaftWorkaroundFlag {
  /**
   * MicroRaft bug (PR 54): a follower can get stuck rejecting AppendEntries. This happens if the
   * request's previous entry is compacted into the follower's snapshot and the follower has later
   * entries. Fixed in {@link InboundRaftMessageFilter}.
   */
  STUCK_FOLLOWER,

  /**
   * MicroRaft bug: the leader counts responses from an older term, although the follower's log may
   * have been truncated since. This can commit an entry that only one member stores. Fixed in
   * {@link InboundRaftMessageFilter}.
   */
  STALE_ANSWER,

  /**
   * MicroRaft bug: a delayed AppendEntries request that ends before the follower's commit index
   * moves that index backwards. Fixed in {@link InboundRaftMessageFilter}.
   */
  COMMIT_GOES_BACK,

  /**
   * MicroRaft bug: entries that conflict with an installed snapshot stay in the log (Raft §7
   * discards them), and a membership change among them takes effect again after a restart. Fixed in
   * {@link InboundRaftMessageFilter}.
   */
  CONTRADICTED_SUFFIX,

  /**
   * MicroRaft bug: a follower combines snapshot chunks from two different leaders, although each
   * leader splits its snapshot differently. Fixed in {@link InboundRaftMessageFilter}.
   */
  MIXED_SNAPSHOT,

  /**
   * MicroRaft bug: a follower keeps using an outdated membership if a second membership change
   * arrives before it learns that the first is committed. Fixed in {@link
   * InboundRaftMessageFilter}.
   */
  LATEST_MEMBERS,

  /**
   * MicroRaft bug: a follower that starts a pre-vote and then finds a leader of the same term never
   * starts another election in that term. Fixed in {@link MicroRaftElectionBugWorkarounds}.
   */
  LOST_CANDIDACY,

  /**
   * MicroRaft bug: elections can deadlock between two members. One loses every pre-vote because its
   * term is old, and never learns the new term. The other loses because its log is shorter. Fixed
   * in {@link InboundRaftMessageFilter}.
   */
  UNHEARD_TERM,

  /**
   * MicroRaft bug: with an even number of voters, half of them can commit entries and confirm
   * leadership. Combined with an earlier leader's uncommitted membership change, this loses
   * committed entries. Fixed in {@link MajorityQuorumEnforcer}.
   */
  MAJORITY,

  /**
   * MicroRaft bug: a leader that hears from only half of the voters, or from learners, does not
   * step down, so its proposals hang. Fixed in {@link MicroRaftElectionBugWorkarounds}.
   */
  LEFT_BY_VOTERS,

  /**
   * MicroRaft bug: the leader searches for a follower's last matching entry with one round trip per
   * entry. Fixed in {@link InboundRaftMessageFilter}.
   */
  SLOW_BACKTRACKING,

  /**
   * MicroRaft bug: a failure of the log store or the state machine is only logged, and the entry
   * counts as stored or applied. Fixed in {@link MicroRaftNodeRunner}.
   */
  FAIL_STOP,

  /**
   * MicroRaft bug: a learner can be promoted however far its log lags. Fixed in {@link
   * MembershipChanger}.
   */
  CAUGHT_UP_VOTER,

  /**
   * MicroRaft bug: if two snapshots are less than a tenth of the snapshot interval apart, MicroRaft
   * tries to retain entries that are already compacted. On a leader, every later append then fails.
   * Fixed in {@link RaftSnapshotIntervalPolicy}.
   */
  CLOSE_SNAPSHOTS,

  /**
   * MicroRaft bug: a leader that removes itself from the group still counts its own vote. It can
   * also hang if it is re-elected after the removal entry and a snapshot is due at that entry.
   * {@link MembershipChanger} avoids both by transferring leadership first.
   */
  LEAVING_LEADER,

  /**
   * MicroRaft bug: a leadership check reuses the acknowledgements of the previous check, which may
   * be stale. Fixed in {@link ReadIndexBatcher}.
   */
  OWN_CONFIRMATION,

  /**
   * MicroRaft bug: the node cannot restart if it crashed after installing a snapshot that makes it
   * a voter but before persisting its voting flag. Fixed in {@link MicroRaftStore}.
   */
  VOTER_BY_SNAPSHOT,

  /**
   * A voter that a log entry demotes still stands for election and counts its own vote, so it can
   * win without a majority. Fixed in {@link InboundRaftMessageFilter}.
   */
  DEMOTED_CANDIDATE,

  /**
   * MicroRaft bug: a candidate repeats its election without a pre-vote. If it was removed
   * meanwhile, it raises the term forever, and the members that adopt it depose every leader. Fixed
   * in {@link MicroRaftElectionBugWorkarounds}.
   */
  ENDLESS_CANDIDACY,
  /**
   * The leader never lowers a match index, so a follower that restarts from an old copy of its disk
   * is not sent the entries that it lost. Fixed in {@link InboundRaftMessageFilter}.
   */
  ROLLED_BACK_FOLLOWER;

  static final Set<MicroRaftWorkaroundFlag> ALL =
      Set.copyOf(EnumSet.allOf(MicroRaftWorkaroundFlag.class));
}
