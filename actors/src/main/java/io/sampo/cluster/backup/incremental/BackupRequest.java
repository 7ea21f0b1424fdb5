package io.sampo.cluster.backup.incremental;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.sampo.cluster.backup.archive.ArchiverStatus;
import io.sampo.cluster.backup.restore.ForkTask;
import io.sampo.cluster.data.feed.ShardLog;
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

/**
 * A request for a peer's part in a backup, restore or fork. The kinds and component names are wire
 * format.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "list", value = BackupRequest.ListBackups.class),
  @JsonSubTypes.Type(name = "has", value = BackupRequest.Has.class),
  @JsonSubTypes.Type(name = "restore", value = BackupRequest.Restore.class),
  @JsonSubTypes.Type(name = "verify", value = BackupRequest.Verify.class),
  @JsonSubTypes.Type(name = "delete", value = BackupRequest.Delete.class),
  @JsonSubTypes.Type(name = "expire", value = BackupRequest.Expire.class),
  @JsonSubTypes.Type(name = "catalog_index", value = BackupRequest.CatalogIndex.class),
  @JsonSubTypes.Type(name = "is_restoring", value = BackupRequest.IsRestoring.class),
  @JsonSubTypes.Type(name = "upload", value = BackupRequest.Upload.class),
  @JsonSubTypes.Type(name = "read_chunk", value = BackupRequest.ReadChunk.class),
  @JsonSubTypes.Type(name = "stage", value = BackupRequest.Stage.class),
  @JsonSubTypes.Type(name = "install", value = BackupRequest.Install.class),
  @JsonSubTypes.Type(name = "run_step", value = BackupRequest.RunStep.class),
  @JsonSubTypes.Type(name = "fork", value = BackupRequest.Fork.class),
  @JsonSubTypes.Type(name = "discard", value = BackupRequest.Discard.class),
  @JsonSubTypes.Type(name = "vacuum", value = BackupRequest.Vacuum.class),
  @JsonSubTypes.Type(name = "list_ranges", value = BackupRequest.ListRanges.class),
  @JsonSubTypes.Type(name = "list_archiving", value = BackupRequest.ListArchiving.class),
  @JsonSubTypes.Type(name = "has_chain", value = BackupRequest.HasChain.class),
  @JsonSubTypes.Type(name = "has_base", value = BackupRequest.HasBase.class),
  @JsonSubTypes.Type(name = "inspect", value = BackupRequest.Inspect.class),
  @JsonSubTypes.Type(name = "flush", value = BackupRequest.Flush.class),
  @JsonSubTypes.Type(name = "delete_chain", value = BackupRequest.DeleteChain.class),
  @JsonSubTypes.Type(name = "restore_moment", value = BackupRequest.RestoreMoment.class),
  @JsonSubTypes.Type(name = "read_operations", value = BackupRequest.ReadOperations.class)
})
public sealed interface BackupRequest<R> {
  Class<R> responseType();

  /** A request whose response is true or false. */
  sealed interface BooleanRequest extends BackupRequest<Boolean> {
    @Override
    default Class<Boolean> responseType() {
      return Boolean.class;
    }
  }

  record Listing(List<StoredBackup> backups) {}

  record DamagedFiles(List<String> keys) {}

  /**
   * One shard of a backup.
   *
   * @param operation the id of the restore or verification
   * @param source a peer whose store has the backup
   * @param place the collection's position among those that are restored
   * @param vectors the collection's vectors, which the shard must match
   * @param keysById false in older backups, and in requests of 0.3.0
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
  record ListBackups(Set<String> known) implements BackupRequest<Listing> {
    @Override
    public Class<Listing> responseType() {
      return Listing.class;
    }
  }

  /** Asks whether the peer's store has the backup, even if it is damaged. */
  record Has(String backup) implements BooleanRequest {}

  /** Restores a backup from the peer's store. */
  record Restore(String backup, List<String> collections) implements BooleanRequest {}

  /** Verifies a backup in the peer's store. */
  record Verify(String backup) implements BackupRequest<VerifiedContent> {
    @Override
    public Class<VerifiedContent> responseType() {
      return VerifiedContent.class;
    }
  }

  /** Deletes a backup from the peer's store. */
  record Delete(String backup) implements BooleanRequest {}

  /** Deletes a backup that is past its retention, unless a restore still needs it. */
  record Expire(String backup) implements BooleanRequest {}

  /**
   * Asks whether the peer leads a restore. Sent by a 0.3.0 peer that has not reached all others.
   */
  record IsRestoring(boolean snapshotsToo) implements BooleanRequest {}

  /** Requests the index of the peer's catalog. */
  record CatalogIndex() implements BackupRequest<Long> {
    @Override
    public Class<Long> responseType() {
      return Long.class;
    }
  }

  /**
   * Stores the pinned files with these keys; false if the peer's store is not that of the pending
   * backup.
   */
  record Upload(UUID pending, long hold, Set<String> keys) implements BooleanRequest {}

  /** Reads part of a data file for a peer that has another store. */
  record ReadChunk(long pool, UUID key, long offsetBytes, int lengthBytes)
      implements BackupRequest<byte[]> {
    @Override
    public Class<byte[]> responseType() {
      return byte[].class;
    }
  }

  /** Downloads and validates a shard, and deletes the copy again unless {@code retain} is set. */
  record Stage(StoredShard shard, boolean retain) implements BackupRequest<DamagedFiles> {
    @Override
    public Class<DamagedFiles> responseType() {
      return DamagedFiles.class;
    }
  }

  /**
   * Replaces the files of a shard's only replica with a staged shard; false if that is not
   * possible.
   */
  record Install(
      StoredShard shard, UUID collection, ShardId target, long catalogIndex, boolean keepsKeys)
      implements BooleanRequest {}

  /** Runs the step of a restore that began at catalog index {@code since}. */
  record RunStep(UUID collection, long since) implements BooleanRequest {}

  /** Fills the peer's replicas of some shards of a fork. */
  record Fork(ForkTask task) implements BackupRequest<ForkTask.Result> {
    @Override
    public Class<ForkTask.Result> responseType() {
      return ForkTask.Result.class;
    }
  }

  /** Deletes the shards that were staged for a restore. */
  record Discard(UUID operation) implements BooleanRequest {}

  /**
   * Rewrites a replica without its deleted data; false if the peer does not have it. Only for peers
   * of 0.4.0 or later.
   */
  record Vacuum(UUID collection, ShardId shard) implements BooleanRequest {}

  /** A request for a peer's part in the archives of operations. */
  sealed interface OfArchive<R> extends BackupRequest<R> {}

  /**
   * Moments that a chain in a peer's store restores; none if {@code fromMillis} is later than
   * {@code toMillis}. A peer of 0.3.0 sends none of the last three components.
   *
   * @param damaged true if it ends at a missing or damaged file
   * @param owner tells a cluster from its copies
   * @param startedMillis when the chain began
   */
  record StoredRange(
      UUID collection,
      UUID chain,
      String name,
      PeerId peer,
      long retainSec,
      long fromMillis,
      long toMillis,
      @Nullable String endReason,
      boolean damaged,
      @Nullable UUID owner,
      long startedMillis) {
    /** Returns the range with another end. */
    public StoredRange until(long millis, @Nullable String reason, boolean isDamaged) {
      return new StoredRange(
          collection,
          chain,
          name,
          peer,
          retainSec,
          fromMillis,
          millis,
          reason,
          isDamaged,
          owner,
          startedMillis);
    }
  }

  record Ranges(List<StoredRange> ranges) {}

  /**
   * A collection that a peer archives, with the chain that it writes and its newest moment.
   *
   * @param storedMillis the moment up to which its last chunk is complete
   */
  record Archiving(
      UUID collection,
      @Nullable UUID chain,
      long newestMillis,
      long storedMillis,
      ArchiverStatus status) {}

  record ArchivingList(List<Archiving> collections) {}

  /** Lists the chains in the peer's store, except for the known ones. */
  record ListRanges(Set<UUID> known) implements OfArchive<Ranges> {
    @Override
    public Class<Ranges> responseType() {
      return Ranges.class;
    }
  }

  /** Lists the collections that the peer archives. */
  record ListArchiving() implements OfArchive<ArchivingList> {
    @Override
    public Class<ArchivingList> responseType() {
      return ArchivingList.class;
    }
  }

  /** Asks whether the peer's store has a chain. */
  record HasChain(UUID collection, UUID chain) implements OfArchive<Boolean>, BooleanRequest {}

  /** Asks whether the chain that the peer writes has a base. */
  record HasBase(UUID collection) implements OfArchive<Boolean>, BooleanRequest {}

  /** Has the archiver examine the collection's files now. Only for peers of 0.4.0 or later. */
  record Inspect(UUID collection) implements OfArchive<Boolean>, BooleanRequest {}

  /** Archives all acknowledged writes; false if the peer does not archive the collection. */
  record Flush(UUID collection, long untilMillis) implements OfArchive<Boolean>, BooleanRequest {}

  /** Deletes a chain and its bases from the peer's store. */
  record DeleteChain(UUID collection, UUID chain) implements OfArchive<Boolean>, BooleanRequest {}

  /** Restores a moment of a chain in the peer's store as a new collection. */
  record RestoreMoment(UUID collection, UUID chain, long atMillis, String target)
      implements OfArchive<Boolean>, BooleanRequest {}

  /** Reads a shard's operations between two encoded version vectors, as one chunk. */
  record ReadOperations(UUID collection, ShardLog log, byte[] known, byte[] wanted, long maxBytes)
      implements OfArchive<byte[]> {
    @Override
    public Class<byte[]> responseType() {
      return byte[].class;
    }
  }
}
