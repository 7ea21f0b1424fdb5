package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.consensus.MemberId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The control cluster decisions that are committed through Raft. */
public interface ControlClusterLog {
  /** Returns the latest control cluster generation that this peer knows, or 0 if there is none. */
  long latest();

  /** Commits a new generation. Completes with false if another peer started it first. */
  CompletionStage<Boolean> form(long number, Duration limit);

  /** Commits that a member is lost, which proves that this peer has a quorum. */
  CompletionStage<Void> lost(MemberId member, Duration limit);
}
