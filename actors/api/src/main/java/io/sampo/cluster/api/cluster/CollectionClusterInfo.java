package io.sampo.cluster.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code GET /collections/{c}/cluster}. Shard keys are {@code null} with automatic
 * sharding.
 *
 * @param progress the progress by transfer number, where known
 * @param resharding the running resharding, or {@code null}
 * @param rollback the aborted resharding whose copies are still being deleted, or {@code null}
 */
public record CollectionClusterInfo(
    PeerId self,
    int shardCount,
    List<LocalShard> local,
    List<RemoteShard> remote,
    List<TransferInfo> transfers,
    Map<Long, TransferProgress> progress,
    @Nullable ReshardingInfo resharding,
    @Nullable ReshardingInfo rollback) {

  public CollectionClusterInfo with(Map<Long, TransferProgress> told) {
    return new CollectionClusterInfo(
        self, shardCount, local, remote, transfers, told, resharding, rollback);
  }

  public record LocalShard(
      @JsonProperty("shard_id") int shard,
      @JsonProperty("shard_key") @Nullable ShardKey key,
      @JsonProperty("points_count") long points,
      ReplicaState state) {}

  /** A replica on another peer. */
  public record RemoteShard(
      @JsonProperty("shard_id") int shard,
      @JsonProperty("shard_key") @Nullable ShardKey key,
      @JsonProperty("peer_id") PeerId peer,
      ReplicaState state) {}
}
