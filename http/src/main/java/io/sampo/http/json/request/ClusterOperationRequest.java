package io.sampo.http.json.request;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.storage.model.ShardKey;

/** A cluster operation that a client requests on the shards of a collection. */
public sealed interface ClusterOperationRequest {
  record CreateKey(NewShardKey key) implements ClusterOperationRequest {}

  /** Deletes a shard key and its points. */
  record DropKey(ShardKey key) implements ClusterOperationRequest {}

  /** Moves, copies or drops replicas, or changes a transfer. */
  record Change(ReplicaChangeRequest change) implements ClusterOperationRequest {}

  /** Starts, advances or aborts a resharding. */
  record Reshard(ReshardingControlRequest change) implements ClusterOperationRequest {}
}
