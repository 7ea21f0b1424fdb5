package io.sampo.cluster.operations.snapshot.backup;

import io.sampo.cluster.operations.snapshot.archive.SnapshotHeader;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest.DamagedFiles;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest.StoredShard;
import io.sampo.cluster.operations.snapshot.restore.ExtractedShardsDirectory;
import io.sampo.cluster.operations.snapshot.store.SnapshotStore;
import io.sampo.cluster.operations.snapshot.store.TemporaryFiles;
import io.sampo.shard.actor.SystemClockScheduler;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileSystemSpaceProbe;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Downloads shards of a backup to this peer and validates them. Methods block. */
record BackupStaging(
    BackupRepository repository, BackupPeers peers, TemporaryFiles temporary, MemoryBudget memory) {
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final int CHUNK_BYTES = 256 << 10;

  /** Divisor of the disk size: a restore leaves 1/20 of the disk free for live data. */
  private static final int RESERVED_SHARE = 20;

  /** The age at which staged shards are deleted, because the restoring peer must have failed. */
  private static final Duration STAGING_TIMEOUT = Duration.ofDays(1);

  Path folder(StoredShard shard) {
    return temporary
        .of(shard.operation())
        .resolve(SnapshotHeader.folder(shard.place(), shard.id()));
  }

  /** Downloads and validates a shard, unless it is here already. */
  DamagedFiles stage(StoredShard shard, boolean retain) {
    var folder = folder(shard);
    var manifestFile = folder.resolve(ShardSnapshotFileEntry.MANIFEST);
    if (DISK.exists(manifestFile)) {
      return new DamagedFiles(List.of());
    }
    var operation = shard.operation();
    if (retain && !DISK.exists(temporary.of(operation))) {
      SystemClockScheduler.INSTANCE.later(
          STAGING_TIMEOUT, Thread::startVirtualThread, () -> discard(operation));
    }
    try (var reserved = memory.open(MemoryBudget.Use.REQUEST)) {
      var extracted = new ExtractedShardsDirectory(temporary.of(operation), reserved);
      var manifest = BackupDescriptor.CollectionBackup.bytes(shard.manifest());
      var damaged =
          download(shard, extracted.read(() -> ShardSnapshotFileEntry.of(manifest)), folder);
      if (damaged.isEmpty()) {
        DISK.replace(manifestFile, manifest);
        extracted.validate(shard.place(), shard.id(), shard.vectors());
      }
      return new DamagedFiles(damaged);
    } catch (BadSnapshotException e) {
      throw BackupRepository.broken(shard.backup(), e);
    } finally {
      if (!retain) {
        DISK.delete(folder);
      }
    }
  }

  void discard(UUID operation) {
    DISK.delete(temporary.of(operation));
  }

  /** Returns the keys of the files whose checksums do not match. */
  private List<String> download(
      StoredShard shard, List<ShardSnapshotFileEntry> files, Path folder) {
    DISK.createFolder(folder);
    var space = FileSystemSpaceProbe.of(folder);
    long size = files.stream().mapToLong(file -> file.extent().lengthBytes()).sum();
    if (size > space.usableBytes() - space.totalBytes() / RESERVED_SHARE) {
      throw new RejectedException(
          new Rejection.InsufficientStorage("the backup does not fit on peer " + peers.self()));
    }
    boolean sharesStore = repository.find(shard.backup()).isPresent();
    var damaged = new ArrayList<String>();
    for (var file : files) {
      var to = folder.resolve(file.path());
      if (!DISK.exists(to.resolveSibling(""))) {
        DISK.createFolder(to.resolveSibling(""));
      }
      try (var out = ImmutableFileOperations.write(to)) {
        if (sharesStore) {
          copyFromStore(shard, file, out);
        } else {
          copyFromPeer(shard, file, out);
        }
      } catch (IOException e) {
        throw StorageException.of(to, e);
      }
      if (!file.isAt(to)) {
        damaged.add(file.key());
      }
    }
    return damaged;
  }

  private void copyFromStore(StoredShard shard, ShardSnapshotFileEntry file, OutputStream out)
      throws IOException {
    try (var in = repository.store().read(BackupRepository.dataFile(shard.pool(), file.key()))) {
      in.transferTo(out);
    }
  }

  private void copyFromPeer(StoredShard shard, ShardSnapshotFileEntry file, OutputStream out)
      throws IOException {
    for (long at = 0; at < file.extent().lengthBytes(); at += CHUNK_BYTES) {
      out.write(
          peers
              .ask(
                  shard.source(),
                  new BackupRequest.ReadChunk(
                      shard.pool(), UUID.fromString(file.key()), at, CHUNK_BYTES))
              .join());
    }
  }

  /** Reads a chunk for another peer. It is shorter than requested at the end of the file. */
  byte[] read(BackupRequest.ReadChunk chunk) {
    var name = BackupRepository.dataFile(chunk.pool(), chunk.key().toString());
    long size = repository.store().find(name).map(SnapshotStore.StoredFile::sizeBytes).orElse(0L);
    int length =
        Math.clamp(size - chunk.offsetBytes(), 0, Math.min(chunk.lengthBytes(), CHUNK_BYTES));
    if (length == 0) {
      return new byte[0];
    }
    try (var in = repository.store().read(name, chunk.offsetBytes(), length)) {
      return in.readNBytes(length);
    } catch (IOException e) {
      throw StorageException.of(Path.of(name), e);
    }
  }
}
