package io.sampo.cluster.data.salvage;

import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.runtime.Futures;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.SectorChecksums;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.salvage.Inventory;
import io.sampo.storage.salvage.ShardBuilder;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Makes and reads copies of local replicas: hard links to their files, and their unflushed
 * operations. A copy is laid out like a collection with one shard, so that {@code sampo import}
 * reads it. It is made in a scratch folder, and gets its name once it is durable. Thread-safe;
 * methods block.
 */
public final class ReplicaCopies {
  private final Disk disk;
  private final ShardFolders folders;
  private final ActorSystem<?> system;
  private final AtomicLong scratches = new AtomicLong();

  public ReplicaCopies(Disk disk, ShardFolders folders, ActorSystem<?> system) {
    this.disk = disk;
    this.folders = folders;
    this.system = system;
  }

  Disk disk() {
    return disk;
  }

  ShardFolders folders() {
    return folders;
  }

  /** Returns an unused path in the folder that each start empties. */
  public Path newScratch() {
    return folders.frozen().resolve("copy-" + scratches.incrementAndGet());
  }

  /** Deletes what is left of a scratch folder. */
  public void discard(Path scratch) {
    if (!scratch.startsWith(folders.frozen())) {
      throw new IllegalArgumentException(scratch + " is no scratch folder");
    }
    disk.delete(scratch);
  }

  static Path shardIn(Path copy, ReplicaId id) {
    return copy.resolve(id.shard().toString());
  }

  WalRemains walOf(ReplicaId id, Path folder) {
    Futures.join(JournalExtension.start(system));
    return new WalRemains(JournalExtension.get(system), id, Inventory.readManifest(disk, folder));
  }

  /** Returns the state of a closed replica at the end of its WAL. */
  public ReplicaFsmState stateOf(ReplicaId id, Path folder) {
    return new WalScan(walOf(id, folder)).state();
  }

  /** Writes a closed replica's unflushed operations into its folder, before that is set aside. */
  public void saveWal(ReplicaId id, Path folder) {
    new OperationBatches(disk, folder)
        .write(walOf(id, folder), logged -> !logged.stamp().isLocal());
  }

  /** Also writes the points that a transfer or a repair has brought to this replica alone. */
  public void saveWholeWal(ReplicaId id, Path folder) {
    var wal = walOf(id, folder);
    var saved = new OperationBatches(disk, folder);
    saved.write(wal, logged -> !SchemaOperations.changesSchema(logged.update()));
    if (new WalScan(wal).hasLostRecords()) {
      saved.markIncomplete();
    }
  }

  /**
   * Passes on the operations that a copy has beside its segments, and throws if any are damaged.
   */
  public static void readSavedWal(
      Disk disk, Path shard, Consumer<List<ReplicaEvent.OperationLogged>> batches) {
    var saved = new OperationBatches(disk, shard);
    for (int index = 0, count = saved.count(); index < count; index++) {
      var batch = OperationBatches.decode(saved.read(index));
      if (batch.isEmpty()) {
        throw new StorageException(
            new StorageFailure.Corrupt(shard, 0, "some of its last writes cannot be read"));
      }
      batches.accept(batch);
    }
  }

  /** Undoes {@link #saveWal} for a replica that serves again. */
  public void dropSavedWal(Path folder) {
    new OperationBatches(disk, folder).delete();
  }

  /** Replays the operations that a copy has beside its segments. */
  public static void replaySavedWal(Disk disk, Path shard, ShardBuilder into) {
    new OperationBatches(disk, shard)
        .stream()
            .forEach(logged ->
                into.replay(logged.stamp(), logged.update(), logged.tag().vectorVersion()));
  }

  public static boolean hasSavedWal(Disk disk, Path shard) {
    return new OperationBatches(disk, shard).count() > 0;
  }

  /** Returns true if a copy has segments, but nothing that tells which operations they hold. */
  public boolean lacksManifest(Path shard) {
    return Inventory.readManifest(disk, shard).isEmpty()
        && disk.list(shard).stream().anyMatch(SegmentFiles::isSegment);
  }

  /** Copies a replica that is set aside. */
  public void copyClosed(ReplicaId id, Path folder, Path copy) {
    copyClosed(id, folder, copy, _ -> false);
  }

  /**
   * Does the same without the files that are too damaged to link, which must not hold up a repair.
   */
  void copyReadable(ReplicaId id, Path folder, Path copy) {
    copyClosed(id, folder, copy, StorageException::isDamage);
  }

  private void copyClosed(
      ReplicaId id, Path folder, Path copy, Predicate<StorageException> isIgnored) {
    var shard = shardIn(copy, id);
    link(folder, shard, isIgnored);
    saveWal(id, shard);
    ShardFolders.describe(disk, folder, copy);
  }

  /** Copies a replica that is in service, with the sector checksums that locate later damage. */
  public void copyOpen(ReplicaId id, ReplicaHandle replica, Path folder, Path copy) {
    var shard = shardIn(copy, id);
    disk.createFolder(copy);
    Futures.join(replica.files().freeze(shard));
    for (var segment : disk.list(shard)) {
      if (SegmentFiles.isSegment(segment)) {
        var linked = shard.resolve(segment);
        for (var name : disk.list(linked)) {
          var checksums = SectorChecksums.fileOf(folder.resolve(segment).resolve(name));
          if (disk.exists(checksums)) {
            ImmutableFileOperations.link(checksums, SectorChecksums.fileOf(linked.resolve(name)));
          }
        }
        disk.forceFolder(linked);
      }
    }
    ShardFolders.describe(disk, folder, copy);
  }

  /** Copies {@code shard}, which is in an earlier copy of the replica in {@code folder}. */
  void duplicate(ReplicaId id, Path shard, Path folder, Path copy) {
    link(shard, shardIn(copy, id), _ -> false);
    ShardFolders.describe(disk, shard, copy); // a dropped replica has no configuration left
    ShardFolders.describe(disk, folder, copy);
  }

  /** Leaves out the indexes, which no salvage reads, and the downloads of a transfer. */
  private void link(Path from, Path to, Predicate<StorageException> isIgnored) {
    disk.createFolder(to);
    for (var name : disk.exists(from) ? disk.list(from) : List.<String>of()) {
      try {
        if (SegmentFiles.isSegment(name)) {
          link(from.resolve(name), to.resolve(name), isIgnored);
        } else if (!SegmentFiles.isDerived(name)
            && ImmutableFileOperations.isFile(from.resolve(name))) {
          ImmutableFileOperations.link(from.resolve(name), to.resolve(name));
        }
      } catch (StorageException e) {
        if (!isIgnored.test(e)) {
          throw e;
        }
      }
    }
    disk.forceFolder(to);
  }

  /** Returns the operations that a copy of a shard is known to have. */
  public VersionVector operationsIn(Path shard) {
    return Inventory.readManifest(disk, shard)
        .map(manifest -> ReplicaStateCodec.versionVector(manifest.replicaState()))
        .orElse(VersionVector.NONE)
        .with(new OperationBatches(disk, shard).operations());
  }

  /** Returns the size of a shard's files, or 0 if its manifest is lost. */
  public long bytesIn(Path shard) {
    return Inventory.readManifest(disk, shard).stream()
        .flatMap(manifest -> manifest.allSegments().stream())
        .flatMap(segment -> segment.files().extents().values().stream())
        .mapToLong(FileLengthAndChecksums::lengthBytes)
        .sum();
  }
}
