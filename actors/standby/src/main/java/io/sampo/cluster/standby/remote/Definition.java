package io.sampo.cluster.standby.remote;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** What a standby copies of a collection besides its points, as of a catalog index. */
public record Definition(
    long index,
    CollectionConfig config,
    SortedMap<String, FieldSchema> indexes,
    List<ShardKeyProperties> keys) {
  public static Definition of(long index, CollectionEntry entry) {
    return new Definition(
        index,
        entry.config(),
        new TreeMap<>(entry.indexes()),
        entry.keys().stream().map(key -> ShardKeyProperties.of(entry, key)).toList());
  }

  /** Returns a hash of the definition without its catalog index. */
  public String fingerprint() {
    return UUID.nameUUIDFromBytes(SourceCodec.write(new Definition(0, config, indexes, keys)))
        .toString();
  }
}
