package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.ShardKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the records of a volume's copies. Thread-safe; blocks, and throws a {@link
 * StorageException} if it cannot tell what a folder holds.
 *
 * <p>The record of a replica that has been open has a <i>twin</i>, {@code replicas/<collection
 * id>-<shard>}. It stands in for a damaged record, and shows that the folder has held a shard even
 * after that is gone. It is not synced, because each opening writes it again.
 */
public final class CopyRecords {
  private static final Logger LOG = LoggerFactory.getLogger(CopyRecords.class);
  static final String FILE = "copy";
  private static final int LOCKS = 64;

  private final Disk disk;
  private final ShardFolders folders;
  private final Supplier<CatalogState> catalog;
  private final Consumer<StorageFailure> onDamage;
  private final LegacyMarkers legacy;
  private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

  /** The known records in {@code collections/}, by folder. Some are not stored yet. */
  private final Map<Path, CopyRecord> known = new ConcurrentHashMap<>();

  public CopyRecords(
      Disk disk,
      ShardFolders folders,
      Supplier<CatalogState> catalog,
      Consumer<StorageFailure> onDamage) {
    this.disk = disk;
    this.folders = folders;
    this.catalog = catalog;
    this.onDamage = onDamage;
    legacy = new LegacyMarkers(disk, folders, catalog);
  }

  /** Returns the shard key that the record in a folder names, for a reader that has no catalog. */
  public static Optional<ShardKey> keyIn(Disk disk, Path folder) {
    return load(disk, folder.resolve(FILE), _ -> {}).flatMap(CopyRecord::shardKey);
  }

  Disk disk() {
    return disk;
  }

  ShardFolders folders() {
    return folders;
  }

  /** Returns the monitor that guards a copy's folder. A thread holds one at a time. */
  Object lockOf(Path folder) {
    return locks.get(Math.floorMod(folder.hashCode(), LOCKS));
  }

  /** Returns the copies two levels below a folder, such as {@code collections/}. */
  List<Copy> list(Path root, Place place) {
    return foldersIn(root).flatMap(folder -> read(folder, place).stream()).toList();
  }

  List<Copy> list(Place place) {
    return list(place.in(folders), place);
  }

  /** Returns the folders of {@link #list}, also those whose own content cannot be read. */
  static Stream<Path> foldersIn(Path root) {
    return ShardFolders.subfolders(root).stream()
        .flatMap(parent -> ShardFolders.shardsIn(parent).stream());
  }

  /**
   * Reads those records in {@code collections/} that can be read now. The visits report the rest.
   */
  void readAhead() {
    tryReading(() ->
        foldersIn(folders.collections())
            .forEach(folder -> tryReading(() -> read(folder, Place.COLLECTIONS))));
  }

  private static void tryReading(Runnable reading) {
    try {
      reading.run();
    } catch (StorageException e) {
      LOG.debug("Cannot read the records of all replicas yet", e);
    }
  }

  /** Returns the copies outside {@code collections/}. */
  Stream<Copy> listSetAside() {
    return Stream.concat(
        Stream.of(Place.RESHARDED, Place.REPLACED, Place.SALVAGED, Place.ORPHANS)
            .flatMap(place -> list(place).stream()),
        ShardFolders.subfolders(Place.FORMER.in(folders)).stream()
            .flatMap(
                former -> list(new ShardFolders(former).collections(), Place.FORMER).stream()));
  }

  /** Returns the record of a replica's folder if it has been read. Does not block. */
  Optional<CopyRecord> peek(Path folder) {
    return Optional.ofNullable(known.get(folder));
  }

  /** As {@link #peek(Path)}, for the folder that a catalog gives a replica. */
  Optional<CopyRecord> peek(CatalogState state, ReplicaId id) {
    return state
        .collection(id.collection())
        .flatMap(
            entry -> peek(folders.of(entry, id.shard())).filter(record -> record.isShardOf(entry)))
        .filter(record -> record.id().equals(id));
  }

  /** Returns empty if the folder has neither a record nor a shard. */
  Optional<Copy> read(Path folder, Place place) {
    if (place != Place.COLLECTIONS) {
      return readStored(folder, place);
    }
    synchronized (lockOf(folder)) {
      var record = peek(folder).filter(_ -> disk.exists(folder));
      var copy =
          record.map(found -> new Copy(folder, place, found)).or(() -> readStored(folder, place));
      known.compute(folder, (_, _) -> copy.map(Copy::record).orElse(null));
      return copy;
    }
  }

  private Optional<Copy> readStored(Path folder, Place place) {
    var record = load(disk, folder.resolve(FILE), onDamage);
    if (record.isPresent()) {
      return Optional.of(new Copy(folder, place, record.get()));
    }
    boolean isDamaged = disk.exists(folder.resolve(FILE));
    boolean isCopy =
        place == Place.COLLECTIONS
            ? isDamaged || hasShard(folder) || legacy.isMarked(folder)
            : disk.exists(folder);
    return isCopy
        ? Optional.of(new Copy(folder, place, substitute(folder, place, isDamaged).orElse(null)))
        : Optional.empty();
  }

  private Optional<CopyRecord> substitute(Path folder, Place place, boolean isDamaged) {
    if (place != Place.COLLECTIONS || (!isDamaged && legacy.isMarked(folder))) {
      return legacy.read(folder, place);
    }
    return folders
        .collectionAt(folder, catalog.get())
        .flatMap(entry ->
            load(disk, folders.marker(entry.replica(ShardFolders.shardOf(folder))), _ -> {}))
        .or(() -> isDamaged ? Optional.empty() : legacy.read(folder, place));
  }

  /** Returns empty if the file is missing or damaged. */
  private static Optional<CopyRecord> load(
      Disk disk, Path file, Consumer<StorageFailure> onDamage) {
    try {
      return new CheckedFile(disk, file).read().map(CopyRecord::fromJson);
    } catch (StorageException e) {
      e.throwUnlessDamage();
      onDamage.accept(e.failure());
      return Optional.empty();
    }
  }

  /** Durably replaces the record in an existing folder that no replica uses. */
  void label(Path folder, CopyRecord record) {
    if (!load(disk, folder.resolve(FILE), _ -> {}).equals(Optional.of(record))) {
      new CheckedFile(disk, folder.resolve(FILE)).write(record.toJson());
      legacy.deleteInside(folder);
    }
  }

  /** Durably replaces the record in the existing folder of a replica. */
  void write(Path folder, CopyRecord record) {
    synchronized (lockOf(folder)) {
      label(folder, record);
      known.put(folder, record);
      legacy.deleteOutside(record.id());
      var twin = folders.marker(record.id());
      if ((hasShard(folder) || disk.exists(twin))
          && !load(disk, twin, _ -> {}).equals(Optional.of(record))) {
        disk.createFolder(folders.markers());
        disk.replaceWithoutSync(twin, CheckedFile.encode(record.toJson()));
      }
    }
  }

  /**
   * Changes the known record of a replica, and stores it if it can. A replica must open and leave
   * also on a full disk, so a change that may be lost must err on the side of keeping its files.
   */
  void amend(Path folder, ReplicaId id, UnaryOperator<CopyRecord> change) {
    synchronized (lockOf(folder)) {
      var record = peek(folder).filter(found -> found.id().equals(id)).map(change).orElse(null);
      if (record != null) {
        known.put(folder, record);
        try {
          write(folder, record);
        } catch (StorageException e) {
          LOG.warn("Cannot write the record of {}: {}", folder, e.failure().describe());
        }
      }
    }
  }

  /** Durably raises the arrival in the known record of a replica. */
  void markArrival(Path folder, long index) {
    synchronized (lockOf(folder)) {
      write(folder, peek(folder).orElseThrow().withArrival(index));
    }
  }

  /** Forgets the record of a folder that is gone. */
  void evict(Path folder) {
    known.remove(folder);
  }

  /** Durably shows that this peer has held a replica, so that it does not open as an empty one. */
  void markHeld(ReplicaId id) {
    if (!disk.exists(folders.marker(id))) {
      disk.createFolder(folders.markers());
      disk.replace(folders.marker(id), new byte[0]);
    }
  }

  /** Lets a replica start empty. */
  void forget(ReplicaId id) {
    disk.delete(folders.marker(id));
    legacy.deleteOutside(id);
  }

  /** Returns the last arrival of a replica whose files may be gone, or 0. */
  long lastArrival(ReplicaId id, Path folder) {
    return peek(folder)
        .or(() -> load(disk, folders.marker(id), _ -> {}))
        .map(CopyRecord::arrival)
        .orElseGet(() -> legacy.lastArrival(id));
  }

  boolean hasShard(Path folder) {
    return disk.exists(folder.resolve(ShardSnapshotFileEntry.MANIFEST));
  }

  boolean hasVanished(ReplicaId id, Path folder) {
    return !hasShard(folder) && disk.exists(folders.marker(id));
  }
}
