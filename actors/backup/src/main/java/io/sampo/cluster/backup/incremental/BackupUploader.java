package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Puts a verified copy of each file of a pending backup into the store, unless it is there intact.
 * Peers that share the store upload their own files. Those of other peers are downloaded, so that a
 * backup is always complete in one place. Methods block.
 *
 * @param frozen the folder of this peer's pinned files
 */
record BackupUploader(
    BackupRepository repository,
    PoolVerifier verifier,
    LinkReplacer links,
    PeerTasks peers,
    Path frozen) {
  private static final long POOL = BackupDescriptor.SHARED_POOL;

  /** Files of one pinned replica. */
  record ShardFiles(PinnedReplicaFiles from, List<ShardSnapshotFileEntry> files) {}

  /** Returns the files that the store lacks or has damaged. The others are no links afterwards. */
  List<ShardFiles> findNew(List<ShardFiles> shards, List<StoredFile> stored) {
    var all = shards.stream().flatMap(shard -> shard.files().stream()).toList();
    var covered = verifier.intactKeys(all, stored);
    all.stream()
        .filter(file -> covered.contains(file.key()))
        .forEach(file -> links.replace(POOL, file));
    return shards.stream()
        .map(shard ->
            new ShardFiles(
                shard.from(),
                shard.files().stream().filter(file -> covered.add(file.key())).toList()))
        .toList();
  }

  /** Rejects a backup that would take a local store below the disk budget's floor. */
  void requireRoom(long bytes) {
    if (bytes > 0
        && repository.isLocal()
        && !DiskBudget.of(repository.temporary().folder()).hasRoom(DiskBudget.Use.BULK, bytes)) {
      throw RejectedException.insufficientStorage(
          "the backup's %d new bytes do not fit in storage.snapshots_path of peer %s"
              .formatted(bytes, peers.self()));
    }
  }

  /** Stores the files, or throws a {@code DamagedReplicaException}. */
  void store(List<ShardFiles> shards, UUID pending) {
    record Upload(ShardFiles shard, CompletableFuture<Boolean> byOwner) {}
    var damaged = repository.damagedKeys();
    var uploads =
        shards.stream()
            // This peer's own work goes first, so that it overlaps with that of the others.
            .sorted(
                Comparator.comparing(shard -> shard.from() instanceof PinnedReplicaFiles.Remote))
            .map(shard -> new Upload(shard, askOwner(shard, pending)))
            .toList();
    for (var upload : uploads) {
      var shard = upload.shard();
      for (var file : shard.files()) {
        if (!upload.byOwner().join()) {
          // A bucket copies what it is given, so a link spares the local disk.
          repository.add(
              POOL, file.key(), to -> shard.from().fetch(file, to, !repository.isLocal()));
        }
        if (damaged.contains(file.key())) {
          repository.unmarkDamaged(file.key());
        }
      }
    }
  }

  private CompletableFuture<Boolean> askOwner(ShardFiles shard, UUID pending) {
    var keys = shard.files().stream().map(ShardSnapshotFileEntry::key).collect(Collectors.toSet());
    return shard.from() instanceof PinnedReplicaFiles.Remote owner
            && !keys.isEmpty()
            && peers.canAsk(owner.peer())
        ? peers.ask(
            owner.peer(), BackupCalls.UPLOAD, new BackupCalls.Upload(pending, owner.hold(), keys))
        : CompletableFuture.completedFuture(false);
  }

  /**
   * Stores this peer's files for a backup that another peer creates in the same store. Returns
   * false if one is damaged. That peer then downloads them, which reports the damage to the
   * replica.
   */
  boolean upload(BackupCalls.Upload request) {
    var folder = ReplicaFileSnapshotStore.place(frozen, request.hold());
    var manifest = LocalDisk.INSTANCE.read(folder.resolve(ShardSnapshotFileEntry.MANIFEST));
    var left = new HashSet<>(request.keys());
    return ShardSnapshotFileEntry.of(manifest).stream()
        .filter(file -> left.remove(file.key()))
        .allMatch(file -> upload(file, folder.resolve(file.path())));
  }

  private boolean upload(ShardSnapshotFileEntry file, Path from) {
    try {
      if (repository.isLocal()) {
        repository.add(POOL, file.key(), to -> file.copy(from, to));
      } else {
        file.verify(from);
        repository.add(POOL, file.key(), to -> file.place(from, to));
      }
      return true;
    } catch (StorageException e) {
      if (e.isCorrupt()) {
        return false;
      }
      throw e;
    }
  }
}
