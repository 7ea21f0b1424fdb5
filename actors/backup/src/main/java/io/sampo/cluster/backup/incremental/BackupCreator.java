package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.incremental.BackupDescriptor.CollectionBackup;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.ReadableShards;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner.PinnedShard;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.VectorShape;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a backup in this peer's store. Peers that share the store upload their own files. Those
 * of other peers are downloaded, so that a backup is always complete in one place. Methods block.
 */
record BackupCreator(
    Catalog catalog,
    ReplicaFilePinner pinner,
    BackupRepository repository,
    BackupSweeper sweeper,
    PeerTasks peers,
    InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCreator.class);

  /** With backoff, the attempts to pin the shards take about six seconds in total. */
  private static final int MAX_PIN_ATTEMPTS = 7;

  private static final Backoff PIN_BACKOFF = Backoff.ofMillis(100, 3_200);
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(5);

  private record Pinned(Collection<CollectionEntry> entries, List<ListedShard> shards) {}

  /** A run of a schedule, with its {@link StoredBackup.Origin#sequence}. */
  record ScheduledRun(StoredBackupSchedule schedule, long sequence) {}

  /** A pinned shard with its manifest, and the files that this lists. */
  private record ListedShard(
      PinnedShard pinned, byte[] manifest, List<ShardSnapshotFileEntry> files) {
    static ListedShard of(PinnedShard pinned) {
      var bytes = pinned.files().manifest();
      var manifest = ReadableShards.requireRestorable(pinned.entry(), pinned.shard(), bytes);
      return new ListedShard(pinned, bytes, ShardSnapshotFileEntry.of(manifest, Keys.BY_ID));
    }
  }

  /** The new files of a shard, and whether its own peer has stored them. */
  private record ShardUpload(
      PinnedReplicaFiles from,
      List<ShardSnapshotFileEntry> files,
      CompletableFuture<Boolean> byOwner) {}

  /** Backs up the named collections, or all if none is named. */
  StoredBackup create(List<String> named, Optional<ScheduledRun> run) {
    return create(named, run, null, (_, _) -> {});
  }

  /** Backs up one collection for its archive; the checks can reject it before a file is stored. */
  StoredBackup createBase(
      CollectionEntry entry, Consumer<Map<Integer, VersionVector>> check, LongConsumer room) {
    return create(
        List.of(entry.name()),
        Optional.empty(),
        entry.uuid(),
        (descriptor, shards) -> {
          if (catalog.state().collection(entry.uuid()).isEmpty()) {
            throw new RejectedException(Rejection.NotFound.collection(entry.name()));
          }
          check.accept(descriptor.collections().getFirst().versionVectors());
          room.accept(newRemoteBytes(shards));
        });
  }

  /** Leaves out this peer's files, which are linked if the store is on the same disk. */
  private long newRemoteBytes(List<ListedShard> shards) {
    var remote =
        shards.stream()
            .filter(shard -> shard.pinned().files() instanceof PinnedReplicaFiles.Remote)
            .toList();
    if (remote.isEmpty()) {
      return 0;
    }
    var reusable = reusable(repository.dataFiles(keys(remote)), repository.damagedKeys());
    return bytes(remote.stream().flatMap(BackupCreator::files).filter(reusable.negate()));
  }

  /** Returns a test for the files that a new backup need not store again. */
  private static Predicate<ShardSnapshotFileEntry> reusable(
      List<StoredFile> stored, Set<String> damaged) {
    var sizes =
        stored.stream()
            .filter(file -> !file.archived() && !damaged.contains(file.shortName()))
            .collect(Collectors.toMap(StoredFile::shortName, StoredFile::sizeBytes));
    return file -> sizes.getOrDefault(file.key(), -1L) == file.extent().lengthBytes();
  }

  private static Set<String> keys(List<ListedShard> shards) {
    return shards.stream()
        .flatMap(BackupCreator::files)
        .map(ShardSnapshotFileEntry::key)
        .collect(Collectors.toSet());
  }

  private StoredBackup create(
      List<String> named,
      Optional<ScheduledRun> run,
      @Nullable UUID archive,
      BiConsumer<BackupDescriptor, List<ListedShard>> check) {

    var schedule = run.map(ScheduledRun::schedule);
    long started = clock.millis();
    var pinned = pin(named);
    try {
      var origin =
          new StoredBackup.Origin(
              started,
              clock.millis(),
              schedule.map(StoredBackupSchedule::name).orElse(null),
              schedule.map(stored -> stored.definition().id()).orElse(null),
              archive,
              run.map(ScheduledRun::sequence).orElse(null));

      var descriptor = describe(pinned, origin);
      check.accept(descriptor, pinned.shards());
      var keys = keys(pinned.shards());
      // A base has one of possibly thousands of collections, whose files are all in the pool.
      Supplier<List<StoredFile>> stored =
          archive == null ? repository::dataFiles : () -> repository.dataFiles(keys);
      var backup =
          sweeper.protecting(
              descriptor,
              keys,
              pending -> {
                long added = storeNewFiles(pinned.shards(), stored.get(), pending);
                requireStored(keys, stored.get());
                return repository.publish(
                    descriptor.withAddedBytes(added), peers.self(), clock.instant(), pending);
              });
      LOG.info(
          "Created backup {} of {} bytes, {} of them new",
          backup.name(),
          backup.sizeBytes(),
          backup.addedBytes());
      return backup;
    } finally {
      pinned.shards().forEach(shard -> shard.pinned().close());
    }
  }

  /**
   * Retries with the current catalog, because a resharding or restore may advance, and a collection
   * being created or deleted has shards that are not open.
   */
  private Pinned pin(List<String> named) {
    var entries = entries(named);
    for (int attempt = 1; ; attempt++) {
      try {
        return pinOnce(entries);
      } catch (CompletionException | RejectedException e) {
        if (attempt == MAX_PIN_ATTEMPTS || !isTransient(Futures.cause(e))) {
          throw e;
        }
      }
      peers.scheduler().pause(PIN_BACKOFF.after(attempt)).join();
      entries = named.isEmpty() ? remaining(entries) : entries(named);
    }
  }

  private Pinned pinOnce(Collection<CollectionEntry> entries) {
    entries.forEach(BackupCreator::requireComplete);
    var shards = pinner.hold(entries);
    try {
      catchUpWithPeers(shards);
      if (!entries.stream()
          .allMatch(entry -> ReadableShards.areUnchanged(entry, catalog.state()))) {
        throw ReadableShards.changed();
      }
      entries.forEach(this::requireNotRestoredSince);
      entries.forEach(this::requireSameVectors);
      return new Pinned(entries, shards.stream().map(ListedShard::of).toList());
    } catch (RuntimeException e) {
      shards.forEach(PinnedShard::close);
      throw e;
    }
  }

  private static void requireComplete(CollectionEntry entry) {
    RestoreRules.unfinished(entry)
        .ifPresent(rejection -> {
          throw new RejectedException(rejection);
        });
  }

  private void requireNotRestoredSince(CollectionEntry entry) {
    if (catalog.state().collection(entry.uuid()).stream()
        .anyMatch(now -> !Objects.equals(now.restore(), entry.restore()))) {
      throw new RejectedException(
          new Rejection.ShardUnavailable(
              "a restore of collection " + entry.name() + " began meanwhile; try again"));
    }
  }

  /** Otherwise the files could have vectors that the backup's definition lacks or contradicts. */
  private void requireSameVectors(CollectionEntry entry) {
    var vectors = VectorShape.of(entry.config().params());
    if (catalog.state().collection(entry.uuid()).map(CollectionEntry::config).stream()
        .anyMatch(now ->
            !VectorShape.of(now.params()).equals(vectors)
                || !now.versions().equals(entry.config().versions()))) {
      throw new RejectedException(
          new Rejection.ShardUnavailable(
              "the vectors of collection " + entry.name() + " changed meanwhile; try again"));
    }
  }

  /** Waits until this peer knows all metadata that the peers of the pinned replicas know. */
  private void catchUpWithPeers(List<PinnedShard> shards) {
    var waits =
        shards.stream()
            .flatMap(shard -> remote(shard).stream())
            .map(PinnedReplicaFiles.Remote::peer)
            .distinct()
            .map(peer ->
                peers
                    .ask(peer, BackupCalls.CATALOG_INDEX, new BackupCalls.CatalogIndex())
                    .thenCompose(this::awaitCatalog))
            .toList();
    Futures.all(waits).join();
  }

  private CompletionStage<Void> awaitCatalog(long index) {
    return catalog
        .await(index, CATALOG_TIMEOUT)
        .exceptionallyCompose(_ ->
            CompletableFuture.failedStage(
                new RejectedException(
                    new Rejection.ShardUnavailable("this peer's metadata is out of date"))));
  }

  /** Returns the shard's files if they are on another peer that takes backup requests. */
  private Optional<PinnedReplicaFiles.Remote> remote(PinnedShard shard) {
    return shard.files() instanceof PinnedReplicaFiles.Remote files && peers.canAsk(files.peer())
        ? Optional.of(files)
        : Optional.empty();
  }

  private static boolean isTransient(Throwable failure) {
    return failure instanceof RejectedException e && !(e.rejection() instanceof Rejection.Internal);
  }

  private Collection<CollectionEntry> entries(List<String> named) {
    var state = catalog.state();
    return named.isEmpty()
        ? state.collections().values()
        : named.stream().map(state::require).distinct().toList();
  }

  private Collection<CollectionEntry> remaining(Collection<CollectionEntry> entries) {
    var state = catalog.state();
    return entries.stream().flatMap(entry -> state.collection(entry.uuid()).stream()).toList();
  }

  private BackupDescriptor describe(Pinned pinned, StoredBackup.Origin origin) {
    var byCollection =
        pinned.shards().stream()
            .collect(Collectors.groupingBy(shard -> shard.pinned().entry().uuid()));
    var collections = new ArrayList<CollectionBackup>();
    for (var entry : pinned.entries()) {
      var manifests = new TreeMap<Integer, String>();
      for (var shard : byCollection.getOrDefault(entry.uuid(), List.of())) {
        manifests.put(
            shard.pinned().shard().value(), new String(shard.manifest(), StandardCharsets.UTF_8));
      }
      collections.add(
          new CollectionBackup(
              SnapshotHeader.Content.of(entry, List.copyOf(manifests.keySet())), manifests));
    }
    var descriptor =
        new BackupDescriptor(
            BackupDescriptor.FILE_IDS_FORMAT,
            BackupDescriptor.SHARED_POOL,
            bytes(pinned.shards().stream().flatMap(BackupCreator::files)),
            0,
            collections,
            catalog.state().aliases(),
            origin);
    return descriptor.only(descriptor.collectionNames());
  }

  /** Stores the files that no earlier backup has, and returns their size. */
  private long storeNewFiles(List<ListedShard> shards, List<StoredFile> stored, UUID pending) {
    var damaged = repository.damagedKeys();
    var reusable = reusable(stored, damaged);
    var added = new HashSet<String>();
    var uploads = new ArrayDeque<ShardUpload>();
    for (var listed : shards) {
      var shard = listed.pinned();
      var files =
          files(listed).filter(file -> !reusable.test(file) && added.add(file.key())).toList();
      var keys = files.stream().map(ShardSnapshotFileEntry::key).collect(Collectors.toSet());
      // This peer's own work goes first, so that it overlaps with that of the others.
      remote(shard)
          .map(owner ->
              peers.ask(
                  owner.peer(),
                  BackupCalls.UPLOAD,
                  new BackupCalls.Upload(pending, owner.hold(), keys)))
          .ifPresentOrElse(
              byOwner -> uploads.addLast(new ShardUpload(shard.files(), files, byOwner)),
              () ->
                  uploads.addFirst(
                      new ShardUpload(
                          shard.files(), files, CompletableFuture.completedFuture(false))));
    }
    for (var upload : uploads) {
      if (!upload.byOwner().join()) {
        upload
            .files()
            .forEach(file -> repository.add(file.key(), to -> upload.from().fetch(file, to)));
      }
    }
    damaged.stream().filter(added::contains).forEach(repository::unmarkDamaged);
    return bytes(uploads.stream().flatMap(upload -> upload.files().stream()));
  }

  /**
   * Stores this peer's files for a backup that another peer creates, if both have the same store.
   */
  boolean upload(BackupCalls.Upload request) {
    if (!sweeper.isPending(request.pending())) {
      return false;
    }
    var folder = ReplicaFileSnapshotStore.place(pinner.frozen(), request.hold());
    var left = new HashSet<>(request.keys());
    var manifest = LocalDisk.INSTANCE.read(folder.resolve(ShardSnapshotFileEntry.MANIFEST));
    // The request does not say which kind of keys it has.
    for (var keys : Keys.values()) {
      if (!left.isEmpty()) {
        for (var file : ShardSnapshotFileEntry.of(manifest, keys)) {
          if (left.remove(file.key())) {
            repository.add(file.key(), to -> file.place(folder.resolve(file.path()), to));
          }
        }
      }
    }
    return true;
  }

  /** Guards against deletions that ignore pending backups, such as those of an earlier release. */
  private static void requireStored(Set<String> keys, List<StoredFile> stored) {
    if (stored.stream().map(StoredFile::shortName).filter(keys::contains).count() < keys.size()) {
      throw new RejectedException(
          new Rejection.Internal("files of the backup have disappeared from the store; try again"));
    }
  }

  private static Stream<ShardSnapshotFileEntry> files(ListedShard shard) {
    return shard.files().stream();
  }

  private static long bytes(Stream<ShardSnapshotFileEntry> files) {
    return files.mapToLong(file -> file.extent().lengthBytes()).sum();
  }
}
