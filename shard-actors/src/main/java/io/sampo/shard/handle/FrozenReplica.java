package io.sampo.shard.handle;

import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.io.VerifyingInputStream;
import io.sampo.storage.segment.SegmentFiles;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A point-in-time copy of a replica's files on this peer, through which backups, snapshots, forks
 * and transfers read them. Every read is compared with the manifest's checksums. Damage is reported
 * to the replica, which rebuilds an index and is set aside for any other file, and then thrown as a
 * {@link DamagedReplicaException}. Thread-safe; methods block.
 *
 * @param source the replica whose files these are hard links of; empty for a download
 */
public record FrozenReplica(ReplicaId id, Optional<ReplicaFiles> source, Path folder) {
  /** Links a local replica's files into a new folder, which the caller deletes. Does not block. */
  public static CompletionStage<FrozenReplica> freeze(
      ReplicaId id, ReplicaHandle replica, Path folder) {
    var damage = replica.damage();
    if (damage.isPresent()) {
      return CompletableFuture.failedStage(new DamagedReplicaException(id, damage.get(), false));
    }
    return replica
        .files()
        .freeze(folder)
        .thenApply(_ -> new FrozenReplica(id, Optional.of(replica.files()), folder))
        .exceptionallyCompose(failure ->
            CompletableFuture.failedStage(
                Futures.cause(failure) instanceof StorageException e
                        && e.failure() instanceof StorageFailure.Corrupt corrupt
                    ? new DamagedReplicaException(id, corrupt.describe(), false)
                    : failure));
  }

  public byte[] manifest() {
    return LocalDisk.INSTANCE.read(folder.resolve(ShardSnapshotFileEntry.MANIFEST));
  }

  /** Returns the files that the manifest lists. */
  public List<ShardSnapshotFileEntry> files() {
    return ShardSnapshotFileEntry.of(manifest());
  }

  /** Passes a file's content to a reader, which must read all of it. */
  public void read(ShardSnapshotFileEntry file, Consumer<InputStream> reader) {
    reportingDamage(
        file,
        path -> {
          try (var in = VerifyingInputStream.open(path, file.extent())) {
            reader.accept(in);
          }
        });
  }

  public void verify(ShardSnapshotFileEntry file) {
    reportingDamage(file, file::verify);
  }

  /** Verifies the block that contains an offset. */
  public void verifyBlock(ShardSnapshotFileEntry file, long offsetBytes) {
    reportingDamage(
        file, path -> VerifyingInputStream.verifyBlock(path, file.extent(), offsetBytes));
  }

  /** Writes a copy that shares no block with the replica. */
  public void copy(ShardSnapshotFileEntry file, Path to) {
    reportingDamage(file, path -> file.copy(path, to));
  }

  /** Hard-links a file, or copies it if it may grow. */
  public void link(ShardSnapshotFileEntry file, Path to) {
    verify(file);
    reportingDamage(file, path -> file.place(path, to));
  }

  private void reportingDamage(ShardSnapshotFileEntry file, Consumer<Path> reader) {
    var path = folder.resolve(file.path());
    try {
      reader.accept(path);
    } catch (StorageException e) {
      if (e.failure() instanceof StorageFailure.Corrupt damage && damage.file().equals(path)) {
        throw new DamagedReplicaException(
            id, report(file, damage).describe(), SegmentFiles.isDerived(file.name()));
      }
      throw e;
    }
  }

  /** Returns the replica's own finding if it has one, because that names the live file. */
  private StorageFailure report(ShardSnapshotFileEntry file, StorageFailure.Corrupt damage) {
    try {
      source.ifPresent(
          replica -> Futures.join(replica.verifyBlock(file.path(), damage.offsetBytes())));
      return damage;
    } catch (CompletionException e) {
      return Futures.cause(e) instanceof StorageException own ? own.failure() : damage;
    }
  }
}
