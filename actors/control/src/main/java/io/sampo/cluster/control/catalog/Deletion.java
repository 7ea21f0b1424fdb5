package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The proof that shards were removed on purpose. The catalog keeps the last {@value #MAX_RECORDED}
 * in metadata keys, for peers that were away.
 *
 * @param index a catalog index at which the shards were gone
 * @param shards empty if the whole collection was deleted
 * @param keyHash see {@link #keyHash(CollectionEntry, ShardId)}
 * @param resharded true if the remaining shards of their hash ring have taken their points
 */
public record Deletion(
    UUID collection, long index, List<Integer> shards, int keyHash, boolean resharded) {
  /** This many take about a megabyte. A peer that has missed more keeps the rest as orphans. */
  public static final int MAX_RECORDED = 4096;

  static final String PREFIX = VolumeRules.PREFIX + "deleted/";

  public Deletion {
    shards = List.copyOf(shards);
  }

  /** Returns what {@code after} lacks of {@code before}. */
  public static List<Deletion> between(CatalogState before, CatalogState after) {
    return after.changesSince(before).stream()
        .flatMap(change -> of(change, after.index()))
        .toList();
  }

  private static Stream<Deletion> of(CollectionChange change, long index) {
    var before = change.before();
    var after = change.after();
    if (before == null) {
      return Stream.empty();
    }
    if (after == null) {
      return Stream.of(new Deletion(before.uuid(), index, List.of(), 0, false));
    }
    var byKey =
        change.shards().stream()
            .filter(shard -> !after.hasShard(shard))
            .collect(Collectors.groupingBy(before::keyOf, LinkedHashMap::new, Collectors.toList()));
    return byKey.entrySet().stream()
        .map(gone ->
            new Deletion(
                before.uuid(),
                index,
                gone.getValue().stream().map(ShardId::value).toList(),
                keyHash(before, gone.getValue().getFirst()),
                ReshardingRules.shards(before, gone.getKey().orElse(null)).stream()
                    .anyMatch(after::hasShard)));
  }

  /** Returns the deletions that a catalog remembers, oldest first. */
  public static List<Deletion> recordedIn(CatalogState state) {
    return VolumeRules.keys(state, PREFIX).stream()
        .flatMap(key -> state.value(key, Deletion.class).stream())
        .toList();
  }

  /**
   * Identifies a shard's key without naming the tenant; 0 if it has none. Histories that have
   * diverged may give one shard id to different keys.
   */
  public static int keyHash(CollectionEntry entry, ShardId shard) {
    return entry.keyOf(shard).map(Deletion::hash).orElse(0);
  }

  private static int hash(ShardKey key) {
    return key.shown().hashCode();
  }

  /** Returns true if these keys give the shard to the one that was deleted. */
  public boolean isOfKeyIn(Map<ShardKey, List<Integer>> keys, ShardId shard) {
    return keys.entrySet().stream()
        .anyMatch(key -> hash(key.getKey()) == keyHash && key.getValue().contains(shard.value()));
  }

  public boolean coversCollection() {
    return shards.isEmpty();
  }

  public boolean covers(ReplicaId id) {
    return collection.equals(id.collection())
        && (coversCollection() || shards.contains(id.shard().value()));
  }
}
