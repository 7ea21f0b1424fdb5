package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.incremental.BackupDescriptor.CollectionBackup;
import io.sampo.cluster.backup.incremental.BackupUploader.ShardFiles;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner.PinnedShard;
import io.sampo.cluster.backup.snapshot.ShardCapture;
import io.sampo.cluster.backup.snapshot.ShardCapture.Capture;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a backup in this peer's store. It has the {@link BackupUploader} store the files of a
 * {@link ShardCapture}, and publishes the descriptor last. Methods block.
 */
record BackupCreator(
    BackupContext context,
    ShardCapture captures,
    BackupRepository repository,
    BackupSweeper sweeper,
    BackupUploader uploader) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCreator.class);

  /** A run of a schedule, with its {@link StoredBackup.Origin#sequence} and session. */
  record ScheduledRun(StoredBackupSchedule schedule, long sequence, UUID session) {}

  /**
   * What a backup is for.
   *
   * @param check may reject the pinned shards
   * @param room may reject the size of the new files
   */
  private record Purpose(
      Optional<ScheduledRun> run,
      @Nullable UUID archive,
      Consumer<BackupDescriptor> check,
      LongConsumer room) {}

  /** Backs up the named collections, or all if none is named. */
  StoredBackup create(List<String> named, Optional<ScheduledRun> run) {
    return create(named, new Purpose(run, null, _ -> {}, uploader::requireRoom));
  }

  /** Backs up one collection for its archive; the checks can reject it before a file is stored. */
  StoredBackup createBase(
      CollectionEntry entry, Consumer<Map<Integer, VersionVector>> check, LongConsumer room) {
    Consumer<BackupDescriptor> checkAll =
        descriptor -> {
          if (context.state().collection(entry.uuid()).isEmpty()) {
            throw new RejectedException(Rejection.NotFound.collection(entry.name()));
          }
          check.accept(descriptor.collections().getFirst().versionVectors());
        };
    return create(
        List.of(entry.name()), new Purpose(Optional.empty(), entry.uuid(), checkAll, room));
  }

  private StoredBackup create(List<String> named, Purpose purpose) {
    var creation = new Creation(purpose);
    try {
      var backup = captures.ofCluster(named, creation::store);
      LOG.info(
          "Created backup {} of {} bytes, {} of them new",
          backup.name(),
          backup.sizeBytes(),
          backup.addedBytes());
      return backup;
    } finally {
      creation.discardUnused();
    }
  }

  /** The attempts at one backup. A later one shares the files that the earlier ones have stored. */
  private final class Creation {
    private final Purpose purpose;
    private final long startedMillis = context.clock().millis();

    /**
     * The sizes, by key, of the files that an attempt has set out to store, and no descriptor
     * lists.
     */
    private final Map<String, Long> added = new HashMap<>();

    Creation(Purpose purpose) {
      this.purpose = purpose;
    }

    StoredBackup store(Capture capture) {
      var shards =
          capture.shards().stream()
              .map(PinnedShard::files)
              .map(pinned -> new ShardFiles(pinned, ShardSnapshotFileEntry.of(pinned.manifest())))
              .toList();
      var descriptor = describe(capture, bytes(shards), origin());
      purpose.check().accept(descriptor);
      var keys = files(shards).map(ShardSnapshotFileEntry::key).collect(Collectors.toSet());
      return sweeper.protecting(
          descriptor,
          keys,
          pending -> {
            upload(shards, keys, pending);
            return publish(descriptor, keys, pending);
          });
    }

    private StoredBackup.Origin origin() {
      var schedule = purpose.run().map(ScheduledRun::schedule);
      return new StoredBackup.Origin(
          startedMillis,
          context.clock().millis(),
          schedule.map(StoredBackupSchedule::name).orElse(null),
          schedule.map(stored -> stored.definition().id()).orElse(null),
          purpose.archive(),
          purpose.run().map(ScheduledRun::sequence).orElse(null),
          purpose.run().map(ScheduledRun::session).orElse(null));
    }

    private void upload(List<ShardFiles> shards, Set<String> keys, UUID pending) {
      var lacking = uploader.findNew(shards, stored(keys));
      purpose.room().accept(bytes(lacking));
      files(lacking).forEach(file -> added.put(file.key(), file.extent().lengthBytes()));
      uploader.store(lacking, pending);
    }

    private StoredBackup publish(BackupDescriptor descriptor, Set<String> keys, UUID pending) {
      var stored = stored(keys);
      // Guards against deletions that ignore pending backups, such as those of an earlier release.
      if (stored.size() < keys.size()) {
        throw RejectedException.unavailable(
            "files of the backup have disappeared from the store; try again");
      }
      long addedBytes = keys.stream().mapToLong(key -> added.getOrDefault(key, 0L)).sum();
      added.keySet().removeAll(keys);
      return repository.publish(
          descriptor.completed(addedBytes, PoolVerifier.tagsOf(stored)),
          context.self(),
          context.clock().instant(),
          pending);
    }

    private List<StoredFile> stored(Set<String> keys) {
      // A base has one of possibly thousands of collections, whose files are all in the pool.
      return purpose.archive() != null
          ? repository.dataFiles(BackupDescriptor.SHARED_POOL, keys)
          : repository.dataFiles(BackupDescriptor.SHARED_POOL).stream()
              .filter(file -> keys.contains(file.shortName()))
              .toList();
    }

    /**
     * Keeps a failing schedule from filling the disk. In a bucket the files stay until the next
     * sweep, so that a repeated backup need not upload them again.
     */
    void discardUnused() {
      if (!added.isEmpty() && repository.isLocal()) {
        sweeper.discard(added.keySet());
      }
    }
  }

  private BackupDescriptor describe(Capture capture, long bytes, StoredBackup.Origin origin) {
    var shards = capture.shards().iterator();

    var collections = new ArrayList<CollectionBackup>();
    for (var part : capture.parts()) {
      var manifests = new TreeMap<Integer, String>();
      for (var id : part.shards()) {
        manifests.put(
            id.value(), new String(shards.next().files().manifest(), StandardCharsets.UTF_8));
      }
      collections.add(new CollectionBackup(part.content(context.state()), manifests));
    }
    var descriptor =
        new BackupDescriptor(
            BackupDescriptor.FILE_IDS_FORMAT,
            BackupDescriptor.SHARED_POOL,
            bytes,
            0,
            collections,
            context.state().aliases(),
            origin,
            List.of());
    return descriptor.only(descriptor.collectionNames());
  }

  private static Stream<ShardSnapshotFileEntry> files(List<ShardFiles> shards) {
    return shards.stream().flatMap(shard -> shard.files().stream());
  }

  private static long bytes(List<ShardFiles> shards) {
    return files(shards).mapToLong(file -> file.extent().lengthBytes()).sum();
  }
}
