package io.sampo.cluster.api.cluster;

import io.sampo.storage.digest.Digest;
import java.util.List;
import java.util.Map;

/** The content digests of this peer's replicas of a collection. */
public record ShardDigests(List<Shard> shards) {
  public record Shard(int shardId, long pointsCount, String digest) {}

  public static ShardDigests of(Map<Integer, Digest> byShard) {
    return new ShardDigests(
        byShard.entrySet().stream()
            .map(shard ->
                new Shard(shard.getKey(), shard.getValue().points(), shard.getValue().summary()))
            .toList());
  }
}
