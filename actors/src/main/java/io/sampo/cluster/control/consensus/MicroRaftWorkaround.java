package io.sampo.cluster.control.consensus;

import java.util.EnumSet;
import java.util.Set;

/**
 * The workarounds for bugs and gaps in MicroRaft 0.7. Each constant describes the problem and links
 * to its fix. Tests disable one workaround at a time to prove that it is needed.
 */
enum MicroRaftWorkaround {
  /**
   * A follower with entries after its snapshot permanently rejects an AppendEntries request whose
   * previous entry is inside the snapshot (MicroRaft PR 54). Fixed in {@link RaftMessageFilter}.
   */
  STUCK_FOLLOWER,

  /**
   * The leader counts responses from an older term, although the follower's log may have been
   * truncated since. This can commit an entry that only one member stores. Fixed in {@link
   * RaftMessageFilter}.
   */
  STALE_ANSWER,

  /** A short, delayed AppendEntries lowers the commit index. See {@link RaftMessageFilter}. */
  COMMIT_GOES_BACK,

  /**
   * Entries that conflict with an installed snapshot stay in the log (Raft §7 discards them), and a
   * membership change among them takes effect again after a restart. Fixed in {@link
   * RaftMessageFilter}.
   */
  CONTRADICTED_SUFFIX,

  /**
   * Snapshot chunks from two leaders are combined, although each leader chunks its snapshot
   * differently. Fixed in {@link RaftMessageFilter}.
   */
  MIXED_SNAPSHOT,

  /**
   * If a second membership change arrives before the follower knows that the first is committed,
   * the follower uses the first. Fixed in {@link RaftMessageFilter}.
   */
  LATEST_MEMBERS,

  /**
   * A follower that starts a pre-vote and then finds a leader of the same term never starts another
   * election in that term. Fixed in {@link ElectionWorkarounds}.
   */
  LOST_CANDIDACY,

  /**
   * Elections deadlock: a member with an old term loses pre-votes without learning the new term,
   * while the member with the new term loses them because its log is shorter. Fixed in {@link
   * RaftMessageFilter}.
   */
  UNHEARD_TERM,

  /**
   * With an even number of voters, half of them can commit entries and confirm leadership. Combined
   * with an earlier leader's uncommitted membership change, this loses committed entries. Fixed in
   * {@link MajorityQuorumEnforcer}.
   */
  MAJORITY,

  /**
   * A leader that hears from only half of the voters, or from learners, does not step down, so its
   * proposals hang. Fixed in {@link ElectionWorkarounds}.
   */
  LEFT_BY_VOTERS,

  /**
   * The leader searches for a follower's last matching entry with one round trip per entry. Fixed
   * in {@link RaftMessageFilter}.
   */
  SLOW_BACKTRACKING,

  /**
   * A failure of the log store or the state machine is only logged, and the entry counts as stored
   * or applied. Fixed in {@link MicroRaftInstance}.
   */
  FAIL_STOP,

  /** A learner can be promoted however far its log lags. Fixed in {@link MembershipChanger}. */
  CAUGHT_UP_VOTER,

  /**
   * A snapshot taken less than a tenth of the snapshot interval after the previous one assumes that
   * compacted entries are still in the log. On a leader, every later append then fails. Fixed in
   * {@link SnapshotInterval}.
   */
  CLOSE_SNAPSHOTS,

  /**
   * A leader that removes itself still counts its own vote. Its thread also hangs if a snapshot is
   * due at the removal entry and it was re-elected after that entry. {@link MembershipChanger}
   * transfers leadership first.
   */
  LEAVING_LEADER,

  /**
   * A leadership check reuses the acknowledgements of the previous check, which may be stale. Fixed
   * in {@link ReadIndexBatcher}.
   */
  OWN_CONFIRMATION,

  /**
   * The node cannot restart if it crashed after installing a snapshot that makes it a voter but
   * before persisting its voting flag. Fixed in {@link MicroRaftStore}.
   */
  VOTER_BY_SNAPSHOT,

  /**
   * A voter that a log entry demotes still stands for election and counts its own vote, so it can
   * win without a majority. Fixed in {@link RaftMessageFilter}.
   */
  DEMOTED_CANDIDATE;

  static final Set<MicroRaftWorkaround> ALL = Set.copyOf(EnumSet.allOf(MicroRaftWorkaround.class));
}
