package io.sampo.cluster.api.collections;

import io.sampo.storage.model.ShardKey;

/** A cluster operation that a client requests on the shards of a collection. */
public sealed interface ClusterOperation
    permits NewShardKey, ClusterOperation.DropKey, ReplicaChangeRequest, ReshardingControlRequest {
  /** Deletes a shard key and its points. */
  record DropKey(ShardKey key) implements ClusterOperation {}
}
