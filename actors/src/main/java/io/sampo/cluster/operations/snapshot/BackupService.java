package io.sampo.cluster.operations.snapshot;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.operations.snapshot.ReplicaFilePinner.PinnedShard;
import io.sampo.cluster.operations.snapshot.SnapshotStore.StoredFile;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FreeSpace;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteOnceFiles;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Incremental backups in the snapshot store: one descriptor per backup, plus data files
 * deduplicated by key. Create, restore and delete run one at a time.
 */
final class BackupService implements BackupsApi {
  private static final Logger LOG = LoggerFactory.getLogger(BackupService.class);
  private static final Disk DISK = LocalDisk.INSTANCE;
  private static final RestoreOptions SNAPSHOT_PRIORITY =
      new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null);

  /** Divisor of the disk size: a restore leaves 1/20 of the disk free for live data. */
  private static final int RESERVED_SHARE = 20;

  /**
   * Maximum number of attempts to hard-link the shard files for a backup. With backoff, they take
   * about six seconds in total.
   */
  private static final int MAX_HOLD_ATTEMPTS = 7;

  private static final Duration HOLD_BACKOFF = Duration.ofMillis(50);

  private static final String RECORDS = "backups";
  private static final String SUFFIX = ".json";
  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm-ss", Locale.ROOT);

  /**
   * The collaborators of the backup service.
   *
   * @param restoreLock the lock that serializes restores and backups
   * @param temporary supplies an unused temporary path
   * @param shortTasks the executor for short tasks such as listing
   * @param longTasks the executor for long tasks that block on disk or other peers
   */
  record Dependencies(
      PeerId self,
      Catalog catalog,
      SnapshotStore store,
      ReplicaFilePinner holds,
      SnapshotRestorer restorer,
      Lock restoreLock,
      MemoryBudget memory,
      Supplier<Path> temporary,
      Supplier<LocalDateTime> now,
      Executor shortTasks,
      Executor longTasks) {}

  private final Dependencies dependencies;

  BackupService(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  @Override
  public CompletionStage<Backup> create(List<String> collections) {
    return withLock(() -> createNow(hold(collections)));
  }

  @Override
  public CompletionStage<List<Backup>> list() {
    return CompletableFuture.supplyAsync(
        () ->
            dependencies.store().list(RECORDS).stream()
                .filter(file -> file.name().endsWith(SUFFIX))
                .flatMap(file -> readIfValid(file).map(record -> describe(file, record)).stream())
                .sorted(Comparator.comparing(Backup::created).thenComparing(Backup::name))
                .toList(),
        dependencies.shortTasks());
  }

  @Override
  public CompletionStage<Boolean> restore(String backup, List<String> collections) {
    return withLock(
        () -> {
          restoreNow(backup, collections);
          return true;
        });
  }

  @Override
  public CompletionStage<Boolean> delete(String backup) {
    return withLock(
        () -> {
          deleteNow(backup);
          return true;
        });
  }

  private <T> CompletionStage<T> withLock(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          dependencies.restoreLock().lock();
          try {
            return work.get();
          } finally {
            dependencies.restoreLock().unlock();
          }
        },
        dependencies.longTasks());
  }

  private Collection<CollectionEntry> entries(List<String> named) {
    var state = dependencies.catalog().state();
    return named.isEmpty()
        ? state.collections().values()
        : named.stream()
            .map(name -> SnapshotCatalogLookup.entry(state, name))
            .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  // ---- Create

  private record HeldCollections(Collection<CollectionEntry> entries, List<PinnedShard> shards) {}

  /**
   * Hard-links the shard files of the named collections, or of all if none is named. Retries with
   * the current catalog, because a collection being created or deleted has shards that are not
   * open.
   */
  private HeldCollections hold(List<String> named) {
    var entries = entries(named);
    for (int attempt = 1; ; attempt++) {
      entries.forEach(SnapshotCatalogLookup::requireNotResharding);
      try {
        return new HeldCollections(entries, dependencies.holds().hold(entries));
      } catch (CompletionException e) {
        if (attempt == MAX_HOLD_ATTEMPTS || !isTransient(e.getCause())) {
          throw e;
        }
      }
      SystemScheduler.INSTANCE
          .pause(HOLD_BACKOFF.multipliedBy(1L << attempt))
          .toCompletableFuture()
          .join();
      entries = named.isEmpty() ? current(entries) : entries(named);
    }
  }

  private static boolean isTransient(@Nullable Throwable failure) {
    return failure instanceof RejectedException e && !(e.rejection() instanceof Rejection.Internal);
  }

  /** Returns the current catalog entries of the collections that still exist. */
  private Collection<CollectionEntry> current(Collection<CollectionEntry> entries) {
    var state = dependencies.catalog().state();
    return entries.stream().flatMap(entry -> state.collection(entry.uuid()).stream()).toList();
  }

  private Backup createNow(HeldCollections collections) {
    var entries = collections.entries();
    var held = collections.shards();
    try {
      var manifests = new LinkedHashMap<CollectionEntry, Map<Integer, String>>();
      entries.forEach(entry -> manifests.put(entry, new TreeMap<>()));
      var known = keys(dependencies.self().value(), file -> !file.archived());
      long size = 0;
      long added = 0;
      for (var shard : held) {
        var manifest = shard.files().manifest();
        manifests
            .computeIfAbsent(shard.entry(), _ -> new TreeMap<>())
            .put(shard.shard().value(), new String(manifest, StandardCharsets.UTF_8));
        for (var file : ShardSnapshotFileEntry.of(manifest)) {
          size += file.extent().lengthBytes();
          if (known.add(file.key())) {
            storeFile(shard, file);
            added += file.extent().lengthBytes();
          }
        }
      }
      return write(manifests, size, added);
    } finally {
      held.forEach(PinnedShard::close);
    }
  }

  private void storeFile(PinnedShard shard, ShardSnapshotFileEntry file) {
    var copy = dependencies.temporary().get();
    try {
      shard.files().fetch(file, copy);
      dependencies.store().add(copy, place(dependencies.self().value(), file.key()));
    } finally {
      DISK.delete(copy);
    }
  }

  private Backup write(
      Map<CollectionEntry, Map<Integer, String>> manifests, long size, long added) {
    var names = manifests.keySet().stream().map(CollectionEntry::name).collect(Collectors.toSet());
    var aliases = new TreeMap<>(dependencies.catalog().state().aliases());
    aliases.values().retainAll(names);
    var collections = new ArrayList<BackupDescriptor.CollectionBackup>();
    manifests.forEach(
        (entry, shards) ->
            collections.add(
                new BackupDescriptor.CollectionBackup(
                    SnapshotHeader.Content.of(entry, List.copyOf(shards.keySet())), shards)));
    var record =
        new BackupDescriptor(
            BackupDescriptor.FORMAT,
            dependencies.self().value(),
            size,
            added,
            collections,
            aliases);
    var name = freeName();
    dependencies.store().write(name, record.toBytes());
    var made = describe(dependencies.store().find(name).orElseThrow(), record);
    LOG.info("Created backup {} of {} bytes, {} of them new", made.name(), size, added);
    return made;
  }

  private String freeName() {
    for (var time = dependencies.now().get(); ; time = time.plusSeconds(1)) {
      var name = RECORDS + "/" + SECOND.format(time) + "-" + dependencies.self() + SUFFIX;
      if (dependencies.store().find(name).isEmpty()) {
        return name;
      }
    }
  }

  private static String place(long peer, String key) {
    return files(peer) + "/" + key;
  }

  private static String files(long peer) {
    return RECORDS + "/files/" + peer;
  }

  /** Returns the keys of all stored backup files of a peer. */
  private Set<String> keys(long peer) {
    return keys(peer, _ -> true);
  }

  private Set<String> keys(long peer, Predicate<StoredFile> wanted) {
    return dependencies.store().list(files(peer)).stream()
        .filter(wanted)
        .map(StoredFile::shortName)
        .collect(Collectors.toCollection(HashSet::new));
  }

  // ---- Look up

  private StoredFile find(String backup) {
    return (backup.indexOf('/') < 0 && backup.indexOf('\0') < 0
            ? dependencies.store().find(RECORDS + "/" + backup + SUFFIX)
            : Optional.<StoredFile>empty())
        .orElseThrow(
            () -> new RejectedException(new Rejection.NotFound("Backup " + backup + " not found")));
  }

  private BackupDescriptor read(StoredFile file) {
    try (var memory = reservation();
        var in = dependencies.store().read(file.name())) {
      memory.grow(2 * file.sizeBytes());
      return BackupDescriptor.read(JsonMemoryEstimator.reserved(in.readAllBytes(), memory));
    } catch (BadSnapshotException e) {
      throw broken(shortName(file), e);
    } catch (IOException e) {
      throw StorageException.of(Path.of(file.name()), e);
    }
  }

  private Reservation reservation() {
    return dependencies.memory().open(MemoryBudget.Use.REQUEST);
  }

  /** Reads a descriptor. An invalid one yields empty, so it cannot block listing or deleting. */
  private Optional<BackupDescriptor> readIfValid(StoredFile file) {
    try {
      return Optional.of(read(file));
    } catch (RejectedException e) {
      if (!(e.rejection() instanceof Rejection.BadInput)) {
        throw e;
      }
      LOG.warn("{}", e.rejection().text());
      return Optional.empty();
    }
  }

  private static RejectedException broken(String backup, BadSnapshotException why) {
    return new RejectedException(
        new Rejection.BadInput("The backup " + backup + " cannot be used: " + why.getMessage()));
  }

  private static String shortName(StoredFile file) {
    var name = file.shortName();
    return name.substring(0, name.length() - SUFFIX.length());
  }

  private static Backup describe(StoredFile file, BackupDescriptor record) {
    return new Backup(
        shortName(file),
        LocalDateTime.ofInstant(file.written(), ZoneId.systemDefault())
            .truncatedTo(ChronoUnit.SECONDS),
        record.collections().stream().map(part -> part.content().name()).toList(),
        record.sizeBytes(),
        record.addedBytes());
  }

  private void deleteNow(String backup) {
    var file = find(backup);
    long peer = readIfValid(file).map(BackupDescriptor::peer).orElse(dependencies.self().value());
    dependencies.store().remove(file.name());
    var unneeded = keys(peer);
    for (var other : dependencies.store().list(RECORDS)) {
      if (other.name().endsWith(SUFFIX)) {
        var needed = readIfValid(other).flatMap(record -> record.keysOf(peer));
        if (needed.isEmpty()) {
          LOG.warn(
              "Not deleting unreferenced backup files because backup {} is unreadable",
              shortName(other));
          return;
        }
        unneeded.removeAll(needed.get());
      }
    }
    unneeded.forEach(key -> dependencies.store().remove(place(peer, key)));
  }

  // ---- Restore

  private void restoreNow(String backup, List<String> named) {
    var record = read(find(backup));
    var wanted = chosen(backup, record, named);
    var aliases = new TreeMap<>(record.aliases());
    aliases
        .values()
        .retainAll(wanted.stream().map(part -> part.content().name()).collect(Collectors.toSet()));
    var header =
        new SnapshotHeader(
            SnapshotHeader.FORMAT,
            SnapshotHeader.Kind.NODE,
            wanted.stream().map(BackupDescriptor.CollectionBackup::content).toList(),
            aliases);
    var folder = dependencies.temporary().get();
    try (var memory = reservation()) {
      SnapshotHeaderValidator.check(header);
      var fits =
          RestorePlan.check(
              new SnapshotScope.OfNode(), header, dependencies.catalog().state(), true);
      var extracted = new ExtractedShards(folder, memory);
      fetch(record.peer(), wanted, extracted);
      extracted.validate(fits);
      dependencies.restorer().restore(fits, aliases, folder, SNAPSHOT_PRIORITY);
    } catch (BadSnapshotException e) {
      throw broken(backup, e);
    } finally {
      DISK.delete(folder);
    }
  }

  private static List<BackupDescriptor.CollectionBackup> chosen(
      String backup, BackupDescriptor record, List<String> named) {
    var chosen =
        record.collections().stream()
            .filter(part -> named.isEmpty() || named.contains(part.content().name()))
            .toList();
    for (var name : named) {
      if (chosen.stream().noneMatch(part -> part.content().name().equals(name))) {
        throw new RejectedException(
            new Rejection.NotFound("Backup %s has no collection %s".formatted(backup, name)));
      }
    }
    return chosen;
  }

  /** Downloads and verifies the files of every shard to be restored. */
  private void fetch(
      long peer, List<BackupDescriptor.CollectionBackup> wanted, ExtractedShards into)
      throws BadSnapshotException {
    var folder = into.folder();
    var known = keys(peer);
    DISK.createFolder(folder);
    var space = FreeSpace.of(folder);
    for (int place = 0; place < wanted.size(); place++) {
      for (var shard : wanted.get(place).manifests().entrySet()) {
        var manifest = BackupDescriptor.CollectionBackup.bytes(shard.getValue());
        var files = into.read(() -> ShardSnapshotFileEntry.of(manifest));
        long size = files.stream().mapToLong(file -> file.extent().lengthBytes()).sum();
        if (size > space.usableBytes() - space.totalBytes() / RESERVED_SHARE) {
          throw new RejectedException(new Rejection.InsufficientStorage("the backup does not fit"));
        }
        var to = folder.resolve(SnapshotHeader.folder(place, shard.getKey()));
        DISK.createFolder(to);
        for (var file : files) {
          if (!known.contains(file.key())) {
            throw new BadSnapshotException("its file " + file.key() + " lacks");
          }
          fetch(peer, file, to.resolve(file.path()));
        }
        DISK.replace(to.resolve(ShardSnapshotFileEntry.MANIFEST), manifest);
      }
    }
  }

  private void fetch(long peer, ShardSnapshotFileEntry file, Path to) throws BadSnapshotException {
    if (!DISK.exists(to.resolveSibling(""))) {
      DISK.createFolder(to.resolveSibling(""));
    }
    try (var in = dependencies.store().read(place(peer, file.key()));
        var out = WriteOnceFiles.write(to)) {
      in.transferTo(out);
    } catch (IOException e) {
      throw StorageException.of(to, e);
    }
    if (!file.isAt(to)) {
      throw new BadSnapshotException("its file " + file.key() + " is damaged");
    }
  }
}
