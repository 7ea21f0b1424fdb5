package io.sampo.cluster.api.collections;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to create a shard key. {@code null} fields default to the collection's settings.
 *
 * @param shards the number of shards for the key
 * @param replicationFactor replicas per shard; defaults to 1 if {@code initial} is set
 * @param placement the peers that may host the replicas; {@code null} means any
 * @param initial the replicas' initial state; if {@code null}, they become Active automatically
 */
public record NewShardKey(
    ShardKey key,
    @Nullable Integer shards,
    @Nullable Integer replicationFactor,
    @Nullable List<PeerId> placement,
    @Nullable ReplicaState initial)
    implements ClusterOperation {
  public NewShardKey {
    placement = placement == null ? null : List.copyOf(placement);
  }
}
