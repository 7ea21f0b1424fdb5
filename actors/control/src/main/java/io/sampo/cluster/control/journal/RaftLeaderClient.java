package io.sampo.cluster.control.journal;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Forwards Raft proposals to a remote leader. */
public interface RaftLeaderClient {
  /**
   * Proposes an operation on the leader. Fails with a {@code ConsensusException}, of kind {@code
   * UNKNOWN} if no response arrives.
   *
   * @return the log index and a {@code RaftApplyResult}
   */
  CompletionStage<RaftGroup.Applied> propose(MemberId leader, byte[] operation, Duration limit);
}
