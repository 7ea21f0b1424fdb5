package io.sampo.cluster.backup.incremental;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.store.JsonChecksum;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.runtime.JsonMappers;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored JSON descriptor of a backup.
 *
 * @param format {@link #FILE_IDS_FORMAT}, or the version of a {@link SnapshotHeader}
 * @param pool the folder of its data files: {@link #SHARED_POOL}, or in earlier releases the id of
 *     the peer that created it
 * @param aliases the aliases of the backed-up collections
 * @param verifiedTags for each of its objects in a bucket, a hash of the name and the tag that the
 *     object had when its content was known to be right; absent up to 0.5.0
 */
record BackupDescriptor(
    int format,
    @JsonProperty("peer") long pool,
    long sizeBytes,
    long addedBytes,
    List<CollectionBackup> collections,
    Map<String, String> aliases,
    StoredBackup.@Nullable Origin origin,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Long> verifiedTags) {
  static final long SHARED_POOL = 0;

  /**
   * The format whose keys derive from file ids. Earlier releases must not read it: they would
   * derive other keys, and delete its files as unneeded.
   */
  static final int FILE_IDS_FORMAT = 3;

  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  @Override
  public List<Long> verifiedTags() {
    return Objects.requireNonNullElse(verifiedTags, List.of());
  }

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

    /** Returns the operations that each shard has. */
    Map<Integer, VersionVector> versionVectors() {
      var byShard = new HashMap<Integer, VersionVector>();
      manifests.forEach((shard, manifest) ->
          byShard.put(shard, ReplicaStateCodec.versionVector(decode(manifest).replicaState())));
      return byShard;
    }

    List<ShardId> shardsWithDeletedData() {
      return manifests.entrySet().stream()
          .filter(shard -> decode(shard.getValue()).hasDeletedData())
          .map(shard -> new ShardId(shard.getKey()))
          .toList();
    }

    private static Manifest decode(String manifest) {
      return ManifestCodec.decodeCopy(Path.of(Manifest.NAME), bytes(manifest));
    }

    static byte[] bytes(String manifest) {
      return manifest.getBytes(StandardCharsets.UTF_8);
    }
  }

  Keys keys() {
    return format == FILE_IDS_FORMAT ? Keys.BY_ID : Keys.BY_CHECKSUMS;
  }

  /** Returns the data files of all shards. */
  List<ShardSnapshotFileEntry> files() throws BadSnapshotException {
    try {
      return collections.stream()
          .flatMap(part -> part.manifests().values().stream())
          .flatMap(manifest ->
              ShardSnapshotFileEntry.of(CollectionBackup.bytes(manifest), keys()).stream())
          .toList();
    } catch (StorageException e) {
      var detail =
          e.failure() instanceof StorageFailure.Corrupt corrupt ? corrupt.detail() : e.getMessage();
      throw new BadSnapshotException(
          ShardSnapshotFileEntry.MANIFEST + " in it is damaged: " + detail);
    }
  }

  List<String> collectionNames() {
    return collections.stream().map(part -> part.content().name()).toList();
  }

  /** Returns the part with the named collections and their aliases. */
  BackupDescriptor only(List<String> names) {
    var theirAliases = new TreeMap<>(aliases);
    theirAliases.values().retainAll(new HashSet<>(names));
    var parts = collections.stream().filter(part -> names.contains(part.content().name())).toList();
    return new BackupDescriptor(
        format, pool, sizeBytes, addedBytes, parts, theirAliases, origin, verifiedTags);
  }

  /** Returns the descriptor with what is known once the files are stored. */
  BackupDescriptor completed(long bytes, List<Long> tags) {
    return new BackupDescriptor(format, pool, sizeBytes, bytes, collections, aliases, origin, tags);
  }

  /** Returns the header of a full snapshot with the same content. */
  SnapshotHeader header() {
    var contents = collections.stream().map(CollectionBackup::content).toList();
    return new SnapshotHeader(
        SnapshotHeader.formatOf(contents), SnapshotHeader.Kind.NODE, contents, aliases);
  }

  byte[] toBytes() {
    return JsonChecksum.add(JsonMappers.bytes(JSON.writer(), this));
  }

  static BackupDescriptor read(byte[] bytes) throws BadSnapshotException {
    JsonChecksum.verify(bytes);
    try {
      var json = JSON.readTree(bytes);
      SnapshotHeader.requireReadable(json.path("format").asInt(), FILE_IDS_FORMAT);
      var record = JSON.treeToValue(json, BackupDescriptor.class);
      if (!record.isComplete()) {
        throw new BadSnapshotException("its record is incomplete");
      }
      return record;
    } catch (IOException | IllegalArgumentException e) {
      throw new BadSnapshotException("its record cannot be read: " + e.getMessage());
    }
  }

  /**
   * Returns true if the descriptor has all fields needed to list the backup. Collection settings
   * and manifests are validated only on restore.
   */
  private boolean isComplete() {
    return collections != null
        && aliases != null
        && collections.stream().allMatch(part -> part != null && part.isComplete());
  }
}
