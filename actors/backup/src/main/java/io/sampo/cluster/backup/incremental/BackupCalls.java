package io.sampo.cluster.backup.incremental;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.backup.task.Warnings;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.NewVector;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The calls for a peer's part in a backup. The component names are wire format. */
final class BackupCalls {
  private BackupCalls() {}

  /** The warnings name damaged descriptors. A peer of 0.6.0 sends none. */
  record Listing(
      List<StoredBackup> backups,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {
    Listing {
      warnings = warnings == null ? List.of() : List.copyOf(warnings);
    }
  }

  record DamagedFiles(List<String> keys) {}

  /**
   * One shard of a backup.
   *
   * @param operation the id of the restore or verification
   * @param source a peer whose store has the backup
   * @param place the collection's position among those that are restored
   * @param vectors the collection's vectors, which the shard must match
   * @param keysById false in older backups
   */
  record StoredShard(
      UUID operation,
      PeerId source,
      String backup,
      long pool,
      int place,
      int id,
      String manifest,
      Map<String, NewVector> vectors,
      boolean keysById) {
    /** Returns the key of each file by its path. */
    Map<String, String> keys() {
      var files =
          ShardSnapshotFileEntry.of(
              BackupDescriptor.CollectionBackup.bytes(manifest),
              keysById ? Keys.BY_ID : Keys.BY_CHECKSUMS);
      return files.stream()
          .collect(Collectors.toMap(ShardSnapshotFileEntry::path, ShardSnapshotFileEntry::key));
    }
  }

  /** Lists the backups in the peer's store, except for the known ones. */
  record ListBackups(Set<String> known) {}

  static final PeerCall<ListBackups, Listing> LIST =
      PeerTasks.call("list", ListBackups.class, Listing.class);

  record OfBackup(String backup) {}

  /** Asks whether the peer's store has the backup, even if it is damaged. */
  static final PeerCall<OfBackup, Boolean> HAS =
      PeerTasks.call("has", OfBackup.class, Boolean.class);

  /** Restores a backup from the peer's store. */
  record Restore(
      String backup,
      List<String> collections,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String target) {}

  static final PeerCall<Restore, Warnings> RESTORE =
      PeerTasks.call("restore_with_warnings", Restore.class, Warnings.class);

  /** The form that a peer of 0.6.0 sends until it has learned the release of every peer. */
  static final PeerCall<Restore, Boolean> RESTORE_PLAIN =
      PeerTasks.call("restore", Restore.class, Boolean.class);

  /** Verifies a backup in the peer's store. */
  static final PeerCall<OfBackup, VerifiedContent> VERIFY =
      PeerTasks.call("verify", OfBackup.class, VerifiedContent.class);

  /** Deletes a backup from the peer's store. */
  static final PeerCall<OfBackup, Boolean> DELETE =
      PeerTasks.call("delete", OfBackup.class, Boolean.class);

  /** Deletes a backup that is past its retention, unless a restore still needs it. */
  static final PeerCall<OfBackup, Boolean> EXPIRE =
      PeerTasks.call("expire", OfBackup.class, Boolean.class);

  /**
   * Asks which of these backups in the peer's store cannot be restored.
   *
   * @param fresh a backup that has just checked its files
   */
  record FindDamaged(List<String> backups, String fresh) {}

  record DamagedBackups(List<String> names) {}

  static final PeerCall<FindDamaged, DamagedBackups> FIND_DAMAGED =
      PeerTasks.call("find_damaged", FindDamaged.class, DamagedBackups.class);

  /** Requests the index of the peer's catalog. Only peers of 0.6.0 send it. */
  record CatalogIndex() {}

  static final PeerCall<CatalogIndex, Long> CATALOG_INDEX =
      PeerTasks.call("catalog_index", CatalogIndex.class, Long.class);

  /**
   * Stores the pinned files with these keys; false if the peer's store is not that of the pending
   * backup, or a file is damaged.
   */
  record Upload(UUID pending, long hold, Set<String> keys) {}

  static final PeerCall<Upload, Boolean> UPLOAD =
      PeerTasks.call("upload", Upload.class, Boolean.class);

  /** Reads part of a data file for a peer that has another store. */
  record ReadChunk(long pool, UUID key, long offsetBytes, int lengthBytes) {}

  static final PeerCall<ReadChunk, byte[]> READ_CHUNK =
      PeerTasks.call("read_chunk", ReadChunk.class, byte[].class);

  /** Downloads and validates a shard, and deletes the copy again unless {@code retain} is set. */
  record Stage(StoredShard shard, boolean retain) {}

  static final PeerCall<Stage, DamagedFiles> STAGE =
      PeerTasks.call("stage", Stage.class, DamagedFiles.class);

  /**
   * Replaces the files of a shard's only replica with a staged shard; false if that is not
   * possible.
   */
  record Install(
      StoredShard shard, UUID collection, ShardId target, long catalogIndex, boolean keepsKeys) {}

  static final PeerCall<Install, Boolean> INSTALL =
      PeerTasks.call("install", Install.class, Boolean.class);

  /** A file of a draining peer, by its path below {@code snapshots_path}. */
  record FileOffer(PeerId sender, String path, long sizeBytes, long modifiedMillis) {}

  /** Asks which of the files the peer lacks, and how much room it has. */
  record Offer(List<FileOffer> files) {}

  record Wanted(List<FileOffer> files, long roomBytes) {}

  static final PeerCall<Offer, Wanted> OFFER =
      PeerTasks.call("offer", Offer.class, Wanted.class).since(PeerProtocolVersions.RELEASE_0_7);

  /** The next bytes of a file that the peer lacks, with the content of its checksum file. */
  @SuppressWarnings("ArrayRecordComponent") // only serialized
  record Piece(
      FileOffer file, long offsetBytes, byte[] bytes, boolean last, byte @Nullable [] checksum) {}

  static final PeerCall<Piece, Boolean> PIECE =
      PeerTasks.call("piece", Piece.class, Boolean.class).since(PeerProtocolVersions.RELEASE_0_7);

  /** Deletes the shards that were staged for a restore. */
  record Discard(UUID operation) {}

  static final PeerCall<Discard, Boolean> DISCARD =
      PeerTasks.call("discard", Discard.class, Boolean.class);
}
