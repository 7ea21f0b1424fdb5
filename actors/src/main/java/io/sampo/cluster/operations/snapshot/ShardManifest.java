package io.sampo.cluster.operations.snapshot;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Describes a server's copy of a shard, so that the source server can build a partial snapshot of
 * the difference.
 *
 * @param files the keys of the shard's files
 * @param indexes a hash of the payload index definitions, or {@code null} if unknown
 */
public record ShardManifest(Set<String> files, @Nullable String indexes) {
  public ShardManifest {
    files = Set.copyOf(files);
  }

  static ShardManifest of(List<ShardSnapshotFileEntry> files, CollectionEntry collection) {
    var definitions = CatalogCodec.write(new TreeMap<>(collection.indexes()), Map.class);
    return new ShardManifest(
        files.stream().map(ShardSnapshotFileEntry::key).collect(Collectors.toSet()),
        UUID.nameUUIDFromBytes(definitions).toString());
  }

  /** Returns true if this copy needs nothing from {@code source}. */
  boolean isUpToDateWith(ShardManifest source) {
    return files.equals(source.files) && (indexes == null || indexes.equals(source.indexes));
  }
}
