package io.sampo.cluster.data.routing.key;

import io.sampo.cluster.control.ring.HashRing;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The hash ring over the shards of one shard key, or of a whole collection with automatic sharding.
 *
 * @param key {@code null} with automatic sharding
 * @param ring empty if there is only one shard, which is common with many keys
 * @param own a filter per shard for the points that it owns; empty unless resharding has left
 *     points in other shards
 */
public record ShardKeyHashRing(
    @Nullable ShardKey key, List<ShardId> shards, HashRing ring, Map<ShardId, Filter> own) {
  public static ShardKeyHashRing of(@Nullable ShardKey key, List<ShardId> shards) {
    return new ShardKeyHashRing(
        key, List.copyOf(shards), HashRing.of(shards.size() == 1 ? List.of() : shards), Map.of());
  }

  /**
   * Builds a hash ring with one filter per shard that matches only the points that the shard owns.
   * During resharding, shards also store points that they do not own.
   */
  public static ShardKeyHashRing hiding(@Nullable ShardKey key, List<ShardId> shards) {
    var ring = HashRing.of(shards);
    return new ShardKeyHashRing(
        key,
        List.copyOf(shards),
        ring,
        shards.stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    shard -> shard, shard -> Filter.must(ring.owns(shard)))));
  }

  /** Returns the shard that owns a point. The ring must not be empty. */
  public ShardId owner(PointId id) {
    return shards.size() == 1 ? shards.getFirst() : ring.owner(id);
  }

  /** Restricts a filter to the points that the shard owns. */
  public Filter among(ShardId shard, Filter filter) {
    var belonging = own.get(shard);
    return belonging == null ? filter : filter.and(belonging);
  }
}
