package io.sampo.cluster.backup;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.archive.ArchiveClaims;
import io.sampo.cluster.backup.archive.ArchiveReader;
import io.sampo.cluster.backup.archive.ArchiveRepository;
import io.sampo.cluster.backup.archive.ArchiverClient;
import io.sampo.cluster.backup.archive.RunningArchivers;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.runtime.ClusterClock;
import io.sampo.storage.memory.MemoryBudget;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The part of the backup feature that needs only the metadata, the peers and the store. A node
 * builds it first, because its WAL, its feed and its metadata commands depend on the archives.
 * {@link BackupAssembly} builds the rest.
 *
 * @param commands the metadata client that keeps the archivers in step with each command
 */
public record BackupFoundation(
    SnapshotSettings settings,
    SnapshotStore store,
    TemporaryFiles temporary,
    PeerTasks peers,
    ArchiveRepository repository,
    ArchiverClient archiverClient,
    ArchiveReader archiveReader,
    MetadataCommandClient commands) {

  /** Opens the store; {@code tasks} has a thread for each task, which may block. */
  public static BackupFoundation open(
      SnapshotSettings settings,
      Catalog catalog,
      ClusterClock clock,
      MetadataCommandClient commands,
      PeerTasks peers,
      MemoryBudget memory,
      Supplier<UUID> ids,
      Executor tasks) {
    var temporary =
        new TemporaryFiles(
            settings.folder().resolve("tmp").resolve("unfinished"),
            peers.self(),
            settings.config().path(StorageKeys.STORAGE_PATH),
            ids);
    var store =
        settings
            .bucket()
            .map(bucket -> bucket.open(settings.connector(), peers.scheduler()))
            .orElseGet(() -> FolderSnapshotStore.open(settings.folder()));
    var repository =
        new ArchiveRepository(
            store,
            memory,
            () ->
                settings.bucket().isPresent()
                    ? Long.MAX_VALUE
                    : settings.archiveRoom().applyAsLong(temporary.folder()));
    var archivers =
        new RunningArchivers(catalog, clock, settings.config().get(StorageKeys.ARCHIVE_INTERVAL));
    var client = new ArchiverClient(catalog, clock, archivers, commands, peers, tasks);
    return new BackupFoundation(
        settings,
        store,
        temporary,
        peers,
        repository,
        client,
        new ArchiveReader(catalog, clock, repository, peers),
        commands.with(client));
  }

  public RunningArchivers archivers() {
    return archiverClient.archivers();
  }

  /** Returns true for the metadata keys in which this feature stores its state. */
  public static boolean ownsKey(String key) {
    return StoredBackupSchedule.isOwn(key) || ArchiveClaims.isOwn(key);
  }
}
