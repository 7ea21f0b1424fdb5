package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.consensus.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Commits decisions about the control cluster to the Raft log. The control cluster is the Pekko
 * cluster that hosts the coordinator.
 */
public interface ControlClusterLog {
  /** Returns the Pekko cluster's latest known generation. Each bootstrap increments it. */
  long latest();

  /**
   * Commits a new bootstrap of the Pekko cluster as generation {@code number}. Completes with false
   * if another peer did so first.
   */
  CompletionStage<Boolean> form(long number, Duration limit);

  /**
   * Commits a no-op entry that names a failed member. The commit proves that this peer has a quorum
   * before it downs the member.
   */
  CompletionStage<Void> lost(MemberId member, Duration limit);
}
