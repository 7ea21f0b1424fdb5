package io.sampo.cluster.control.formation;

import io.sampo.cluster.raft.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Commits decisions about the control cluster to the Raft log. The control cluster is the Pekko
 * cluster that hosts the coordinator.
 */
public interface PekkoMembershipDecisionStore {
  /** Returns how many times the coordinator's Pekko cluster is known to have been formed anew. */
  long latest();

  /**
   * Records in the Raft log that this peer is forming the coordinator's Pekko cluster anew. {@code
   * number} counts such formations. Completes with false if another peer claimed the number first.
   */
  CompletionStage<Boolean> form(long number, Duration limit);

  /**
   * Commits a no-op entry that names a failed member. The commit proves that this peer has a quorum
   * before it downs the member.
   */
  CompletionStage<Void> lost(MemberId member, Duration limit);
}
