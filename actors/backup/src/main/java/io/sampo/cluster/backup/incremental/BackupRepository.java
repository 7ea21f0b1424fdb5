package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.snapshot.JsonMemoryEstimator;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups in this peer's snapshot store: one descriptor each, and data files that they share by
 * content key. Methods block.
 */
public record BackupRepository(SnapshotStore store, TemporaryFiles temporary, MemoryBudget memory) {
  static final String ROOT = "backups";
  static final String POOLS = ROOT + "/files";
  static final String SUFFIX = ".json";

  private static final Logger LOG = LoggerFactory.getLogger(BackupRepository.class);
  private static final String DAMAGED = ROOT + "/damaged";

  /** Hides the latency of a bucket. */
  private static final int MAX_CONCURRENT_LOOKUPS = 16;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm-ss-SSS", Locale.ROOT);

  /**
   * Describes the valid backups, except for those named in {@code known}, and warns of the others.
   */
  List<StoredBackup> list(Set<String> known, Consumer<String> warnings) {
    return descriptors(ROOT).stream()
        .filter(file -> !known.contains(nameOf(file)))
        .flatMap(file ->
            readIfValid(file, warnings).map(descriptor -> describe(file, descriptor)).stream())
        .toList();
  }

  List<StoredFile> descriptors(String folder) {
    return store.list(folder).stream().filter(file -> file.name().endsWith(SUFFIX)).toList();
  }

  Optional<StoredFile> find(String backup) {
    return backup.indexOf('/') < 0 && backup.indexOf('\0') < 0
        ? store.find(ROOT + "/" + backup + SUFFIX)
        : Optional.empty();
  }

  /** Reads a descriptor; empty if it has been deleted since it was listed. */
  Optional<BackupDescriptor> read(StoredFile file) throws BadSnapshotException {
    try (var reserved = memory.open(MemoryBudget.Use.REQUEST)) {
      reserved.grow(2 * file.sizeBytes());
      return Optional.of(
          BackupDescriptor.read(
              JsonMemoryEstimator.reserved(store.readDescriptor(file.name()), reserved)));

    } catch (StorageException | RejectedException e) {
      if (store.find(file.name()).isEmpty()) {
        return Optional.empty();
      }
      if (e instanceof RejectedException rejected
          && rejected.rejection() instanceof Rejection.BadInput(var reason)) {
        throw new BadSnapshotException(reason);
      }
      throw e;
    }
  }

  /** Reads a descriptor. An invalid one yields empty, so it cannot block listing or deleting. */
  Optional<BackupDescriptor> readIfValid(StoredFile file) {
    return readIfValid(file, _ -> {});
  }

  private Optional<BackupDescriptor> readIfValid(StoredFile file, Consumer<String> warnings) {
    try {
      return read(file);
    } catch (BadSnapshotException e) {
      LOG.warn("Backup {} cannot be used: {}", nameOf(file), e.getMessage());
      warnings.accept(unusable(nameOf(file)) + e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns the collection whose archive has taken a backup. */
  Optional<UUID> archiveOf(StoredFile file) {
    return readIfValid(file).map(BackupDescriptor::origin).map(StoredBackup.Origin::archive);
  }

  /**
   * Stores a descriptor under a new name, which makes the backup visible.
   *
   * @param id a random id, which becomes part of the name. A copy of this cluster has the same peer
   *     ids and schedules, so time and creator alone could let one replace the other's backup.
   */
  StoredBackup publish(BackupDescriptor descriptor, PeerId creator, Instant now, UUID id) {
    var time = TIME.format(now.atZone(ZoneOffset.UTC));
    var name = "%s/%s-%08x-%s%s".formatted(ROOT, time, id.hashCode(), creator, SUFFIX);
    store.write(name, descriptor.toBytes());
    return describe(store.find(name).orElseThrow(), descriptor);
  }

  /** Returns the keys of all data files in a pool. */
  Set<String> keys(long pool) {
    return names(folder(pool));
  }

  private Set<String> names(String folder) {
    return store.list(folder).stream()
        .map(StoredFile::shortName)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Lists all data files of a pool. */
  List<StoredFile> dataFiles(long pool) {
    return store.list(folder(pool));
  }

  /**
   * Returns true if the store is a folder, which takes over the very files that are added to it.
   */
  boolean isLocal() {
    return store.localPath(ROOT).isPresent();
  }

  /** Looks up data files one by one, at a cost that does not depend on the size of the pool. */
  List<StoredFile> dataFiles(long pool, Set<String> keys) {
    return keys.stream()
        .map(key -> dataFile(pool, key))
        .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_LOOKUPS, store::find))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Stores a data file, which {@code copier} writes to the path that it is given. */
  void add(long pool, String key, Consumer<Path> copier) {
    var copy = temporary.next();
    try {
      copier.accept(copy);
      store.add(copy, dataFile(pool, key));
    } finally {
      LocalDisk.INSTANCE.delete(copy);
    }
  }

  /** Returns the keys of the files, and the names of the backups, that were found damaged. */
  Set<String> damagedKeys() {
    return names(DAMAGED);
  }

  /** Returns when each of the {@link #damagedKeys} was marked. */
  Map<String, Instant> damageTimes() {
    return store.list(DAMAGED).stream()
        .collect(Collectors.toMap(StoredFile::shortName, StoredFile::written));
  }

  /**
   * Makes the next backup store the file again instead of depending on the damaged copy. Given the
   * name of a backup, it makes an archive replace that base. Only warns of a failure, because
   * restores work with credentials that cannot write.
   */
  void markDamaged(String key) {
    var name = DAMAGED + "/" + key;
    try {
      store.write(name, new byte[0]);
    } catch (StorageException | RejectedException e) {
      LOG.warn("Cannot write {}: {}", name, e.getMessage());
    }
  }

  void unmarkDamaged(String key) {
    removeMarker(DAMAGED + "/" + key);
  }

  /** Only warns of a failure, because backups work with credentials that cannot delete. */
  void removeMarker(String name) {
    try {
      store.remove(name);
    } catch (StorageException | RejectedException e) {
      LOG.warn("Cannot delete {}: {}", name, e.getMessage());
    }
  }

  static String dataFile(long pool, String key) {
    return folder(pool) + "/" + key;
  }

  private static String folder(long pool) {
    return POOLS + "/" + pool;
  }

  static RejectedException notFound(String backup) {
    return RejectedException.notFound("Backup " + backup + " not found");
  }

  static RejectedException broken(String backup, BadSnapshotException cause) {
    return RejectedException.badInput(unusable(backup) + cause.getMessage());
  }

  /** Recognizes a {@link #broken} error, also from another peer, which sends only its text. */
  static boolean isBroken(String backup, Throwable failure) {
    return failure instanceof RejectedException rejected
        && rejected.rejection() instanceof Rejection.BadInput(var message)
        && message.startsWith(unusable(backup));
  }

  private static String unusable(String backup) {
    return "The backup " + backup + " cannot be used: ";
  }

  static String nameOf(StoredFile file) {
    var name = file.shortName();
    return name.substring(0, name.length() - SUFFIX.length());
  }

  private static StoredBackup describe(StoredFile file, BackupDescriptor descriptor) {
    return new StoredBackup(
        nameOf(file),
        file.written().toEpochMilli(),
        descriptor.collectionNames(),
        descriptor.sizeBytes(),
        descriptor.addedBytes(),
        descriptor.origin());
  }
}
