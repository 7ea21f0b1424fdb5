package io.sampo.cluster.operations.snapshot;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The stored JSON descriptor of a backup.
 *
 * @param format format version, raised when older releases cannot read the new layout
 * @param peer the peer that created the backup; its backups share one set of data files
 * @param aliases the aliases of the backed-up collections
 */
record BackupDescriptor(
    int format,
    long peer,
    long sizeBytes,
    long addedBytes,
    List<CollectionBackup> collections,
    Map<String, String> aliases) {
  static final int FORMAT = 1;

  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  /** One collection in the backup, with each shard's manifest of files. */
  record CollectionBackup(SnapshotHeader.Content content, Map<Integer, String> manifests) {
    private boolean isComplete() {
      return content != null
          && content.name() != null
          && content.shards() != null
          && manifests != null
          && !manifests.containsValue(null)
          && manifests.keySet().equals(new HashSet<>(content.shards()));
    }

    static byte[] bytes(String manifest) {
      return manifest.getBytes(StandardCharsets.UTF_8);
    }
  }

  /**
   * Returns the store keys of the data files that this backup references among those stored by peer
   * {@code owner}, or empty if a manifest is unreadable.
   */
  Optional<Set<String>> keysOf(long owner) {
    try {
      return Optional.of(
          collections.stream()
              .filter(_ -> peer == owner)
              .flatMap(part -> part.manifests().values().stream())
              .flatMap(
                  manifest -> ShardSnapshotFileEntry.of(CollectionBackup.bytes(manifest)).stream())
              .map(ShardSnapshotFileEntry::key)
              .collect(Collectors.toSet()));
    } catch (StorageException _) {
      return Optional.empty();
    }
  }

  byte[] toBytes() {
    try {
      return JSON.writeValueAsBytes(this);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a backup that has no JSON form: " + this, e);
    }
  }

  static BackupDescriptor read(byte[] bytes) throws BadSnapshotException {
    try {
      var json = JSON.readTree(bytes);
      int format = json.path("format").asInt();
      if (format < 1 || format > FORMAT) {
        throw new BadSnapshotException(
            "it has format %d, and this version of Sampo reads up to %d".formatted(format, FORMAT));
      }
      var record = JSON.treeToValue(json, BackupDescriptor.class);
      if (!record.isComplete()) {
        throw new BadSnapshotException("its record is incomplete");
      }
      return record;
    } catch (IOException | IllegalArgumentException e) {
      throw new BadSnapshotException("its record cannot be read: " + e.getMessage());
    }
  }

  /** Checks the fields needed for listing. Settings and manifests are validated on restore. */
  private boolean isComplete() {
    return collections != null
        && aliases != null
        && collections.stream().allMatch(part -> part != null && part.isComplete());
  }
}
