package io.sampo.cluster.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A resharding, which adds or removes shards.
 *
 * @param shardId the lowest shard being added or removed
 * @param peerId the first peer that hosts that shard
 * @param shardKey {@code null} with automatic sharding
 * @param shardIds all shards being added or removed; {@code null} if there is only one
 */
public record ReshardingInfo(
    UUID uuid,
    Direction direction,
    int shardId,
    long peerId,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable ShardKey shardKey,
    @Nullable List<Integer> shardIds) {

  public enum Direction {
    UP,
    DOWN
  }
}
