package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ClosedShard;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.salvage.Inventory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * The only code that deletes, moves or replaces the folder of a copy. It decides nothing: the
 * caller holds the {@linkplain CopyRecords#lockOf folder's lock}, and has the evidence. A copy
 * leaves its name in one rename, so a crash leaves it whole or gone. Blocks.
 */
final class CopyStore {
  /** Ends the name of a folder that is being deleted. */
  private static final String DELETED = ".deleted";

  /** What moves to {@code former/}. Raft is last, so that a peer joins again after a crash. */
  private static final List<String> RETIRED =
      List.of("collections", "journal", "replicas", "arrivals", "raft");

  private final Disk disk;
  private final ShardFolders folders;
  private final CopyRecords records;
  private final Object parents;

  /**
   * Creates the store; {@code parents} guards the folders of collections and their descriptions.
   */
  CopyStore(CopyRecords records, Object parents) {
    this.records = records;
    this.parents = parents;
    disk = records.disk();
    folders = records.folders();
  }

  /** Gives a replica's folder its record, and creates the folder if necessary. */
  void create(Path folder, CopyRecord record) {
    synchronized (parents) {
      disk.createFolder(folder);
    }
    records.write(folder, record);
  }

  /** Needs no free space. */
  void delete(Copy copy) {
    var deleted = deletedName(copy.folder());
    disk.delete(deleted);
    synchronized (parents) {
      ImmutableFileOperations.rename(copy.folder(), deleted);
    }
    records.evict(copy.folder());
    erase(deleted);
  }

  private static Path deletedName(Path folder) {
    return folder.resolveSibling(folder.getFileName() + DELETED);
  }

  /** Finishes the deletion of a copy if an error has interrupted it. */
  void finishDeletion(Path folder) {
    if (disk.exists(deletedName(folder))) {
      erase(deletedName(folder));
    }
  }

  /** Finishes the deletions below a folder that a crash has interrupted. */
  void finishDeletions(Path root) {
    for (var parent : ShardFolders.subfolders(root)) {
      for (var folder : ShardFolders.subfolders(parent)) {
        if (PortableFileNames.name(folder).matches("\\d+" + Pattern.quote(DELETED))) {
          erase(folder);
        }
      }
    }
  }

  private void erase(Path deleted) {
    disk.delete(deleted);
    deleteIfBare(deleted.resolveSibling(""));
  }

  /** Deletes a collection's folder that has only descriptions left. */
  private void deleteIfBare(Path parent) {
    synchronized (parents) {
      if (disk.exists(parent)
          && ImmutableFileOperations.containsOnly(parent, ShardFolders::isDescription)) {
        disk.delete(parent);
      }
    }
  }

  /**
   * Moves a replica's folder to {@code orphans/} or {@code replaced/}, and returns the moved copy.
   *
   * @param mayReturn true if the replica may get the orphan back from {@link #orphanOf}
   */
  Copy setAside(Copy copy, Place place, boolean mayReturn) {
    var record = copy.record();
    var name = copy.folder().getFileName();
    LongFunction<String> parentNames =
        place == Place.ORPHANS
            ? number -> orphanName(record == null ? "unknown" : record.collection(), number)
            : number -> new NumberedName(copy.known().id(), number).toString();
    long first = place == Place.ORPHANS ? (mayReturn ? 0 : 1) : copy.known().incarnation();
    synchronized (parents) {
      var parent = unused(place, parentNames, first, candidate -> candidate.resolve(name));
      disk.createFolder(parent);
      ShardFolders.describe(disk, copy.folder(), parent);
      ImmutableFileOperations.rename(copy.folder(), parent.resolve(name));
      records.evict(copy.folder());
      disk.forceFolder(parent);
      deleteIfBare(copy.parent());
      return new Copy(parent.resolve(name), place, record);
    }
  }

  /** Returns where a replica is while the catalog lacks its whole collection. */
  Path orphanOf(ReplicaId id) {
    return Place.ORPHANS
        .in(folders)
        .resolve(orphanName(id.collection(), 0))
        .resolve(id.shard().toString());
  }

  private static String orphanName(Object collection, long number) {
    return "collection-" + collection + (number == 0 ? "" : "-" + number);
  }

  /** Moves a copy without its descriptions to a folder that holds no copy. */
  void moveTo(Copy copy, Path folder) {
    synchronized (parents) {
      disk.createFolder(folder.resolveSibling(""));
      ImmutableFileOperations.publish(copy.folder(), folder);
      records.evict(copy.folder());
      deleteIfBare(copy.parent());
    }
  }

  /**
   * Labels the durable copy in a scratch folder, and gives it a place.
   *
   * @param number see {@link #move}
   */
  Copy publish(Path scratch, CopyRecord record, Place place, long number) {
    var folder = scratch.resolve(record.id().shard().toString());
    records.label(folder, record);
    return move(new Copy(folder, place, record), place, number);
  }

  /**
   * Moves a copy that is alone with its descriptions to another place.
   *
   * @param number ends its new name, unless that is taken
   */
  Copy move(Copy copy, Place place, long number) {
    var record = copy.record();
    LongFunction<String> names =
        next ->
            record == null
                ? orphanName("unknown", next)
                : (place == Place.ORPHANS ? "resharded-" : "")
                    + new NumberedName(record.id(), next);
    synchronized (parents) {
      var parent = unused(place, names, number, path -> path);
      disk.createFolder(place.in(folders));
      ImmutableFileOperations.publish(copy.parent(), parent);
      return new Copy(parent.resolve(copy.folder().getFileName()), place, record);
    }
  }

  private Path unused(
      Place place, LongFunction<String> names, long first, UnaryOperator<Path> content) {
    return LongStream.iterate(first, number -> number + 1)
        .mapToObj(number -> place.in(folders).resolve(names.apply(number)))
        .filter(path -> !disk.exists(content.apply(path)))
        .findFirst()
        .orElseThrow();
  }

  /** Replaces a closed replica's files with those of a transfer or a restore. */
  void adopt(Path folder, Path frozen, BinaryOperator<byte[]> replicaState) {
    new ClosedShard(disk, folder).deleteSummary();
    ShardSnapshotInstaller.adopt(folder, frozen, replicaState);
  }

  /** Replaces a damaged replica's files with rebuilt ones, which stand for this much of its WAL. */
  void replace(Path folder, Path built, long logged) {
    ShardSnapshotInstaller.replace(folder, built, logged, Inventory.nextSegment(disk, folder));
  }

  /** As {@link #replace}, with links to the files of an earlier copy. */
  void rewind(Path folder, Copy earlier, long logged, UnaryOperator<byte[]> replicaState) {
    ShardSnapshotInstaller.rewind(
        folder, earlier.folder(), logged, Inventory.nextSegment(disk, folder), replicaState);
  }

  /**
   * Moves all shards with their WAL and metadata to {@code former/<n>}, which is then a whole
   * storage folder. Can be repeated after a crash. The WAL must not be open.
   */
  void retire() {
    var storage = folders.storage();
    var unfinished = Place.FORMER.in(folders).resolve("unfinished");
    if (!hasShards(storage) && !disk.exists(unfinished)) {
      disk.delete(storage.resolve("journal"));
      disk.delete(folders.markers());
      return;
    }
    disk.createFolder(unfinished);
    disk.replace(unfinished.resolve("peer_id"), disk.read(storage.resolve("peer_id")));
    for (var name : RETIRED) {
      if (disk.exists(storage.resolve(name)) && !disk.exists(unfinished.resolve(name))) {
        ImmutableFileOperations.publish(storage.resolve(name), unfinished.resolve(name));
        disk.forceFolder(storage);
      }
    }
    ImmutableFileOperations.publish(
        unfinished, unused(Place.FORMER, Long::toString, 1, path -> path));
  }

  /** Deletes the storage folder of a former membership if it has no shard left. */
  void deleteIfNoShards(Path former) {
    if (disk.exists(new ShardFolders(former).collections()) && !hasShards(former)) {
      disk.delete(former);
    }
  }

  private static boolean hasShards(Path storage) {
    return ShardFolders.subfolders(new ShardFolders(storage).collections()).stream()
        .anyMatch(collection -> !ShardFolders.subfolders(collection).isEmpty());
  }
}
