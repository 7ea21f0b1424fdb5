package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Commits the leaders of shards through Raft. */
public interface LeaderElector {

  /**
   * Makes the replica on {@code peer} the leader, in a new epoch.
   *
   * @return completes once this peer has applied the outcome; false if the replica is not in sync,
   *     or the shard's epoch is no longer {@code epoch}
   */
  CompletionStage<Boolean> claim(ReplicaId replica, PeerId peer, long epoch, Duration limit);
}
