package io.sampo.cluster.api.points;

import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;

/** Collects the shards that a partial read has left out. Thread-safe. */
public interface MissingShards {
  void add(ShardId shard);

  boolean contains(ShardId shard);

  /** Returns the ids of the shards that the read skipped as unavailable, in ascending order. */
  List<Integer> ids();

  static MissingShards create() {
    var ids = new ConcurrentSkipListSet<Integer>();
    return new MissingShards() {
      @Override
      public void add(ShardId shard) {
        ids.add(shard.value());
      }

      @Override
      public boolean contains(ShardId shard) {
        return ids.contains(shard.value());
      }

      @Override
      public List<Integer> ids() {
        return List.copyOf(ids);
      }
    };
  }
}
