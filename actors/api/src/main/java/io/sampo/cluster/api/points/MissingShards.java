package io.sampo.cluster.api.points;

import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Collects the shards that a partial read has left out. Thread-safe. */
public final class MissingShards {
  private final Set<Integer> ids = new ConcurrentSkipListSet<>();

  public void add(ShardId shard) {
    ids.add(shard.value());
  }

  public boolean contains(ShardId shard) {
    return ids.contains(shard.value());
  }

  /** Returns the ids of the shards that the read skipped as unavailable, in ascending order. */
  public List<Integer> ids() {
    return List.copyOf(ids);
  }
}
