package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.consensus.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Commits decisions about the Pekko cluster that hosts the coordinator through Raft. */
public interface ControlClusterLog {
  /** Returns how often the Pekko cluster has been formed, as far as this peer knows. */
  long latest();

  /**
   * Commits that the Pekko cluster is formed anew as generation {@code number}. Completes with
   * false if another peer did so first.
   */
  CompletionStage<Boolean> form(long number, Duration limit);

  /** Commits a no-op about a failed member, to prove a quorum before that member is downed. */
  CompletionStage<Void> lost(MemberId member, Duration limit);
}
