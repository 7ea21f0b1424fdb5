package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A proposal to reshard a collection whose shards have outgrown the size limit.
 *
 * @param key {@code null} with automatic sharding
 * @param shardNumber the number of shards to end with
 */
public record ShardSplit(
    String collection, @Nullable ShardKey key, int shardNumber, String reason) {
  /**
   * Plans at most one split per collection. It doubles the shards until their mean size is within
   * the limit; the largest shard is no guide, because no split divides a huge point.
   *
   * @param bytes the sizes of the shards; a missing one counts as empty
   * @param maxBytes 0 for no limit
   */
  static List<ShardSplit> plan(CatalogState catalog, Map<ReplicaId, Long> bytes, long maxBytes) {
    return catalog.collections().values().stream()
        .filter(entry -> maxBytes > 0 && entry.resharding() == null)
        .flatMap(entry ->
            entry.isKeyed()
                ? entry.keys().stream()
                    .flatMap(key -> plan(entry, key.key(), key.shardIds(), bytes, maxBytes))
                    .limit(1)
                : plan(entry, null, entry.shardIds(), bytes, maxBytes))
        .toList();
  }

  private static Stream<ShardSplit> plan(
      CollectionEntry entry,
      @Nullable ShardKey key,
      List<ShardId> shards,
      Map<ReplicaId, Long> bytes,
      long maxBytes) {
    long total =
        shards.stream().mapToLong(shard -> bytes.getOrDefault(entry.replica(shard), 0L)).sum();
    int maxShards = ReshardingRules.MAX_SHARDS - entry.shards().size() + shards.size();
    int target = shards.size();
    while (target < maxShards && total / target > maxBytes) {
      target = Math.min(2 * target, maxShards);
    }
    return target == shards.size()
        ? Stream.empty()
        : Stream.of(
            new ShardSplit(
                entry.name(),
                key,
                target,
                "the shards average %d MiB, and the limit is %d MiB"
                    .formatted(Math.ceilDiv(total / shards.size(), 1 << 20), maxBytes >> 20)));
  }
}
