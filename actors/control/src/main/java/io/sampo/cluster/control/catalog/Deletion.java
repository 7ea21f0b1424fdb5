package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The proof that shards were removed on purpose. The catalog keeps the last {@value #MAX_RECORDED}
 * in metadata keys, for peers that were away.
 *
 * @param index a catalog index at which the shards were gone
 * @param shards empty if the whole collection was deleted
 * @param keyHash the hash code of their key as messages show it, or 0 if they have none. Histories
 *     that have diverged may give one shard id to different keys.
 * @param keyDigest tells keys with the same hash code apart, also without naming the tenant; null
 *     if release 0.6.0 has recorded the deletion
 * @param resharded true if the remaining shards of their hash ring have taken their points
 */
public record Deletion(
    UUID collection,
    long index,
    List<Integer> shards,
    int keyHash,
    @Nullable String keyDigest,
    boolean resharded) {
  /** This many take about a megabyte. A peer that has missed more keeps the rest as orphans. */
  public static final int MAX_RECORDED = 4096;

  private static final int DIGEST_BYTES = 8;

  static final String PREFIX = VolumeRules.PREFIX + "deleted/";

  public Deletion {
    shards = List.copyOf(shards);
  }

  /** Returns what {@code after} lacks of {@code before}. */
  static List<Deletion> between(CatalogState before, CatalogState after) {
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
      return Stream.of(new Deletion(before.uuid(), index, List.of(), 0, null, false));
    }
    var byKey =
        change.shards().stream()
            .filter(shard -> !after.hasShard(shard))
            .collect(Collectors.groupingBy(before::keyOf, LinkedHashMap::new, Collectors.toList()));
    return byKey.entrySet().stream()
        .map(gone -> {
          var key = gone.getKey().map(ShardKey::shown).orElse("");
          return new Deletion(
              before.uuid(),
              index,
              gone.getValue().stream().map(ShardId::value).toList(),
              key.hashCode(),
              digest(key),
              ReshardingRules.shards(before, gone.getKey().orElse(null)).stream()
                  .anyMatch(after::hasShard));
        });
  }

  private static String digest(String key) {
    return HexFormat.of().formatHex(Sha256.hash(key), 0, DIGEST_BYTES);
  }

  /** Returns the deletions in one collection that a catalog remembers, oldest first. */
  public static List<Deletion> recordedIn(CatalogState state, UUID collection) {
    var id = collection.toString();
    return state.keysBelow(PREFIX).entrySet().stream()
        .filter(key -> key.getValue().contains(id)) // much cheaper than decoding all
        .flatMap(key -> state.value(key.getKey(), Deletion.class).stream())
        .filter(deletion -> deletion.collection.equals(collection))
        .toList();
  }

  /**
   * Returns true if the shards had this key.
   *
   * @param key as messages show it; empty for none, and null if it is unknown
   */
  public boolean isOfKey(@Nullable String key) {
    return key != null
        && key.hashCode() == keyHash
        && (keyDigest == null || keyDigest.equals(digest(key)));
  }

  public boolean coversCollection() {
    return shards.isEmpty();
  }

  public boolean covers(ReplicaId id) {
    return collection.equals(id.collection())
        && (coversCollection() || shards.contains(id.shard().value()));
  }
}
