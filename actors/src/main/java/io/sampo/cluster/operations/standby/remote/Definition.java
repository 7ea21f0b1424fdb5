package io.sampo.cluster.operations.standby.remote;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.operations.snapshot.archive.ReadableShards;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** What a standby copies of a collection besides its points, as of a catalog index. */
public record Definition(
    long index, CollectionConfig config, SortedMap<String, FieldSchema> indexes, List<Key> keys) {
  /**
   * A shard key with its number of shards.
   *
   * @param unfilled true while it is Partial, and requests use its fallback key
   */
  public record Key(ShardKey key, int shards, boolean unfilled) {}

  public static Definition of(long index, CollectionEntry entry) {
    return new Definition(
        index,
        entry.config(),
        new TreeMap<>(entry.indexes()),
        entry.keys().stream()
            .map(
                key ->
                    new Key(
                        key.key(), key.shards().size(), ReadableShards.awaitsPoints(entry, key)))
            .toList());
  }

  /** Returns a hash of all but the index. */
  public String fingerprint() {
    return UUID.nameUUIDFromBytes(SourceCodec.write(new Definition(0, config, indexes, keys)))
        .toString();
  }
}
