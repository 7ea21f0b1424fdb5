package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.incremental.BackupCalls.DamagedFiles;
import io.sampo.cluster.backup.incremental.BackupCalls.StoredShard;
import io.sampo.cluster.backup.restore.ExtractedShardsDirectory;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.storage.engine.ImageSource;
import io.sampo.storage.engine.ShardImage;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.VerifyingInputStream;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;

/** Downloads shards of a backup to this peer and validates them. Methods block. */
record BackupStaging(BackupContext context, BackupRepository repository) {
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final int CHUNK_BYTES = 256 << 10;

  /** The age at which staged shards are deleted, because the restoring peer must have failed. */
  private static final Duration STAGING_TIMEOUT = Duration.ofDays(1);

  Path folder(StoredShard shard) {
    return context
        .temporary()
        .of(shard.operation())
        .resolve(SnapshotHeader.folder(shard.place(), shard.id()));
  }

  /** Downloads what is missing of a shard, and validates it. */
  DamagedFiles stage(StoredShard shard, boolean retain) {
    var folder = folder(shard);
    var manifestFile = folder.resolve(ShardSnapshotFileEntry.MANIFEST);
    if (DISK.exists(manifestFile)) {
      return new DamagedFiles(List.of());
    }
    var operation = shard.operation();
    if (retain && !DISK.exists(context.temporary().of(operation))) {
      context
          .scheduler()
          .later(STAGING_TIMEOUT, Thread::startVirtualThread, () -> discard(operation));
    }
    try (var reserved = context.memory().open(MemoryBudget.Use.REQUEST)) {
      var extracted = new ExtractedShardsDirectory(context.temporary().of(operation), reserved);
      var manifest = BackupDescriptor.CollectionBackup.bytes(shard.manifest());
      try (var image = extracted.read(() -> ShardImage.open(folder, manifest))) {
        requireSpace(folder, image.missingBytes());
        var keys = shard.keys();
        Function<ShardSnapshotFileEntry, String> keyOf =
            file -> Objects.requireNonNull(keys.get(file.path()));
        if (!image.fetchFrom(source(shard, keyOf))) {
          return new DamagedFiles(image.missing().stream().map(keyOf).toList());
        }
        image.writeManifest();
      }
      extracted.validate(shard.place(), shard.id(), shard.vectors());
      return new DamagedFiles(List.of());
    } catch (BadSnapshotException e) {
      DISK.delete(manifestFile);
      throw BackupRepository.broken(shard.backup(), e);
    } finally {
      if (!retain) {
        DISK.delete(folder);
      }
    }
  }

  void discard(UUID operation) {
    DISK.delete(context.temporary().of(operation));
  }

  private void requireSpace(Path folder, long bytes) {
    if (!DiskBudget.of(folder).hasRoom(DiskBudget.Use.BULK, bytes)) {
      throw RejectedException.insufficientStorage(
          "the backup does not fit on peer " + context.self());
    }
  }

  /** Reads from this peer's store if that has the backup, and otherwise through a peer. */
  private ImageSource source(StoredShard shard, Function<ShardSnapshotFileEntry, String> keyOf) {
    boolean sharesStore = repository.find(shard.backup()).isPresent();
    return ImageSource.ofStreams(rest -> {
      var key = keyOf.apply(rest.file());
      if (sharesStore) {
        var name = BackupRepository.dataFile(shard.pool(), key);
        if (rest.offsetBytes() > 0) {
          return open(name, rest.offsetBytes(), rest.lengthBytes());
        }
        // This stream reports a bad sector as damage, so that the file gets marked.
        return repository
            .store()
            .localPath(name)
            .<InputStream>map(path -> VerifyingInputStream.open(path, rest.file().extent()))
            .orElseGet(() -> repository.store().read(name));
      }
      var request =
          new BackupCalls.ReadChunk(
              shard.pool(), UUID.fromString(key), rest.offsetBytes(), CHUNK_BYTES);
      return new ByteArrayInputStream(
          context.peers().await(shard.source(), BackupCalls.READ_CHUNK, request));
    });
  }

  /** Opens as much of a range as the stored file has. */
  private InputStream open(String name, long offsetBytes, long maxBytes) {
    long size = repository.store().find(name).map(SnapshotStore.StoredFile::sizeBytes).orElse(0L);
    long length = Math.clamp(size - offsetBytes, 0, maxBytes);
    return length == 0
        ? InputStream.nullInputStream()
        : repository.store().read(name, offsetBytes, length);
  }

  /** Reads a chunk for another peer. It is shorter than requested at the end of the file. */
  byte[] read(BackupCalls.ReadChunk chunk) {
    var name = BackupRepository.dataFile(chunk.pool(), chunk.key().toString());
    try (var in = open(name, chunk.offsetBytes(), Math.min(chunk.lengthBytes(), CHUNK_BYTES))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw StorageException.of(Path.of(name), e);
    }
  }
}
