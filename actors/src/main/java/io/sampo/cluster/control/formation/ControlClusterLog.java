package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.consensus.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Commits decisions about the Pekko cluster that hosts the coordinator through Raft. */
public interface ControlClusterLog {
  /** Returns the Pekko cluster's latest known generation. Each bootstrap increments it. */
  long latest();

  /**
   * Commits a new bootstrap of the Pekko cluster as generation {@code number}. Completes with false
   * if another peer did so first.
   */
  CompletionStage<Boolean> form(long number, Duration limit);

  /** Commits a no-op about a failed member, to prove a quorum before that member is downed. */
  CompletionStage<Void> lost(MemberId member, Duration limit);
}
