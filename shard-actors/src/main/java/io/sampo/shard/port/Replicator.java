package io.sampo.shard.port;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import java.util.List;

/** Sends new operations to the other replicas of their shard. */
public interface Replicator {
  /**
   * Sends the operations to every replica that receives writes, in parallel with the local WAL
   * write. Called by the replica's actor; does not block.
   *
   * @param await whether a client waits until they are applied
   * @return for each operation, its progress at each replica
   */
  List<List<RemoteWriteCompletionFutures>> send(
      ReplicaId replica, List<OperationLogged> operations, boolean await);
}
