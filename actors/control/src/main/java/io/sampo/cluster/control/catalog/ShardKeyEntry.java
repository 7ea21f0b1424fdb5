package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.List;

/** A shard key of a collection, and its shards in ascending order. */
public record ShardKeyEntry(ShardKey key, List<Integer> shards) {
  public ShardKeyEntry {
    shards = shards.stream().sorted().toList();
  }

  /** Returns the lowest shard id, which stays the same for as long as the key exists. */
  public int firstShard() {
    return shards.getFirst();
  }

  public List<ShardId> shardIds() {
    return shards.stream().map(ShardId::new).toList();
  }
}
