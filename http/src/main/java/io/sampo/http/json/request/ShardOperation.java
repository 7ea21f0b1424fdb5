package io.sampo.http.json.request;

import io.sampo.cluster.data.collection.api.NewShardKey;
import io.sampo.cluster.data.collection.api.ReshardingChange;
import io.sampo.cluster.data.collection.api.ShardChange;
import io.sampo.storage.model.ShardKey;

/** A cluster operation that a client requests on the shards of a collection. */
public sealed interface ShardOperation {
  /** Creates a shard key. */
  record CreateKey(NewShardKey key) implements ShardOperation {}

  /** Deletes a shard key and its points. */
  record DropKey(ShardKey key) implements ShardOperation {}

  /** Moves, copies or drops replicas, or changes a transfer. */
  record Change(ShardChange change) implements ShardOperation {}

  /** Starts, advances or aborts a resharding. */
  record Reshard(ReshardingChange change) implements ShardOperation {}
}
