package io.sampo.cluster.raft;

public sealed interface MembershipChange {
  MemberId member();

  /** Adds a non-voting member that replicates the log. */
  record AddLearner(MemberId member) implements MembershipChange {}

  /** Makes a learner a voter. Rejected until the learner has caught up with the commit index. */
  record Promote(MemberId member) implements MembershipChange {}

  /** Makes a voter a learner. Rejected for the leader, and unless two voters remain. */
  record Demote(MemberId member) implements MembershipChange {}

  record Remove(MemberId member) implements MembershipChange {}
}
