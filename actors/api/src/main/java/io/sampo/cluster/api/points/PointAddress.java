package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardKey;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a point in a collection. Each shard key has its own ids. The shard is no part of
 * it, because two shards hold the same point during a resharding.
 *
 * @param key {@code null} with automatic sharding
 */
public record PointAddress(@Nullable ShardKey key, PointId id) {
  public static PointAddress of(ScoredPoint hit) {
    return new PointAddress(hit.shardKey(), hit.id());
  }

  public static PointAddress of(PointRecord point) {
    return new PointAddress(point.shardKey(), point.id());
  }
}
