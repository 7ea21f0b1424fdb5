package io.sampo.cluster.raft;

import java.util.EnumSet;
import java.util.Set;

/**
 * The workarounds for bugs and gaps in MicroRaft. Each constant describes the problem and links to
 * its fix. Tests disable one workaround at a time to prove that it is needed.
 */
enum MicroRaftWorkaroundFlag {
  /**
   * MicroRaft bug: a snapshot becomes durable before the entries that conflict with it are
   * discarded (Raft §7), so a crash in between keeps them. Fixed in {@link
   * InboundRaftMessageFilter}.
   */
  CONTRADICTED_SUFFIX,

  /**
   * MicroRaft bug: a follower combines the leader's snapshot chunks with those that a former leader
   * still sends, although each splits its snapshot differently. Fixed in {@link
   * InboundRaftMessageFilter}.
   */
  MIXED_SNAPSHOT,

  /**
   * MicroRaft bug: a follower keeps using an outdated membership if a second membership change
   * arrives before it learns that the first is committed. Fixed in {@link
   * InboundRaftMessageFilter}.
   */
  LATEST_MEMBERS,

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
   * MicroRaft bug: a failure of the state machine is only logged, and the entry counts as applied.
   * Fixed in {@link MicroRaftNodeRunner}.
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
   * A leader that removes itself goes on leading without a vote, but {@link MajorityQuorumEnforcer}
   * counts the leader as a voter. {@link MembershipChanger} transfers leadership first.
   */
  LEAVING_LEADER,

  /**
   * MicroRaft bug: a voter can be removed while the leadership is being transferred to it, and the
   * transfer's next attempt then throws. Fixed in {@link MembershipChanger}.
   */
  REMOVED_SUCCESSOR,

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
   * The election timeout is fixed, and a member that has just voted may stand itself at once. If
   * votes take longer than that timeout, no leader lasts. Fixed by {@link ElectionBackoff}.
   */
  HASTY_ELECTIONS,

  /**
   * The leader never lowers a match index, so a follower that restarts from an old copy of its disk
   * is not sent the entries that it lost. Fixed in {@link InboundRaftMessageFilter}.
   */
  ROLLED_BACK_FOLLOWER,

  /**
   * While such a follower catches up, it elects itself at an entry that made it the only voter.
   * Fixed in {@link MicroRaftExecutor}.
   */
  OUTDATED_SOLE_VOTER,

  /**
   * After a majority has restarted from old copies of its disks, a member can elect or follow a
   * leader that lacks entries which it has applied. See {@link HistoryTracker}.
   */
  FORKED_HISTORY,

  /**
   * Such a majority also reuses terms, so a follower takes its own entries for the leader's, or
   * rejects the second leader of a term. Fixed in {@link InboundRaftMessageFilter}.
   */
  REUSED_TERM;

  static final Set<MicroRaftWorkaroundFlag> ALL =
      Set.copyOf(EnumSet.allOf(MicroRaftWorkaroundFlag.class));
}
