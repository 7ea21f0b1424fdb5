package io.sampo.shard.replication;

import io.sampo.shard.core.ReplicaSetRules;
import io.sampo.shard.model.ReplicaEvent.OperationTaken;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.Copy;
import io.sampo.shard.port.Copying;
import java.time.Duration;
import java.util.List;

/** Sends new operations to all replicas of the shard that currently receive writes. */
public record SetCopying(ReplicaSets sets, ReplicaClient client) implements Copying {
  /** Timeout of a replication request. */
  private static final Duration LONGEST = Duration.ofSeconds(60);

  @Override
  public List<List<Copy>> send(ReplicaId replica, List<OperationTaken> operations, boolean await) {
    return client.send(
        ReplicaSetRules.targets(sets.of(replica)), replica, operations, await, LONGEST);
  }
}
