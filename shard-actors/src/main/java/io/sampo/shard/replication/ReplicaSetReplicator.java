package io.sampo.shard.replication;

import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.Replicator;
import java.time.Duration;
import java.util.List;

/** Sends new operations to all replicas of the shard that currently receive writes. */
public record ReplicaSetReplicator(ReplicaSetTracker sets, ReplicaClient client)
    implements Replicator {
  /** Timeout of a replication request. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Override
  public List<List<RemoteWriteCompletionFutures>> send(
      ReplicaId replica, List<OperationLogged> operations, boolean await) {
    return client.send(
        ReplicaRoutingAndConsistencyRules.targets(sets.of(replica)),
        replica,
        operations,
        await,
        TIMEOUT);
  }
}
