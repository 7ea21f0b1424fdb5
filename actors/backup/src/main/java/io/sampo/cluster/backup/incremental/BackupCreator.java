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
import io.sampo.runtime.Backoff;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.DamagedReplicaException;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotFileEntry.Keys;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.schema.VectorShape;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a backup in this peer's store. It pins a replica of each shard, has the {@link
 * BackupUploader} store the files, and publishes the descriptor last. If a replica turns out to be
 * damaged, it starts over with another one. Methods block.
 */
record BackupCreator(
    Catalog catalog,
    ReplicaFilePinner pinner,
    BackupRepository repository,
    BackupSweeper sweeper,
    BackupUploader uploader,
    PeerTasks peers,
    InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCreator.class);

  /** With backoff, the attempts to pin the shards take about six seconds in total. */
  private static final int MAX_PIN_ATTEMPTS = 7;

  private static final Backoff PIN_BACKOFF = Backoff.ofMillis(100, 3_200);
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(5);

  private record Pinned(Collection<CollectionEntry> entries, List<ListedShard> shards) {
    PeerId peerOf(ReplicaId replica) {
      return shards.stream()
          .map(ListedShard::pinned)
          .filter(shard -> shard.entry().replica(shard.shard()).equals(replica))
          .findAny()
          .orElseThrow()
          .files()
          .peer();
    }
  }

  /** A run of a schedule, with its {@link StoredBackup.Origin#sequence} and session. */
  record ScheduledRun(StoredBackupSchedule schedule, long sequence, UUID session) {}

  /** A pinned shard with its manifest, and the files that this lists. */
  private record ListedShard(
      PinnedShard pinned, byte[] manifest, List<ShardSnapshotFileEntry> files) {
    static ListedShard of(PinnedShard pinned) {
      var bytes = pinned.files().manifest();
      var manifest = ReadableShards.requireRestorable(pinned.entry(), pinned.shard(), bytes);
      return new ListedShard(pinned, bytes, ShardSnapshotFileEntry.of(manifest, Keys.BY_ID));
    }
  }

  /**
   * What a backup is for.
   *
   * @param check may reject the pinned shards
   * @param room may reject the size of the new files
   */
  private record Purpose(
      Optional<ScheduledRun> run,
      @Nullable UUID archive,
      Consumer<BackupDescriptor> check,
      LongConsumer room) {}

  /** Backs up the named collections, or all if none is named. */
  StoredBackup create(List<String> named, Optional<ScheduledRun> run) {
    return create(named, new Purpose(run, null, _ -> {}, uploader::requireRoom));
  }

  /** Backs up one collection for its archive; the checks can reject it before a file is stored. */
  StoredBackup createBase(
      CollectionEntry entry, Consumer<Map<Integer, VersionVector>> check, LongConsumer room) {
    Consumer<BackupDescriptor> checkAll =
        descriptor -> {
          if (catalog.state().collection(entry.uuid()).isEmpty()) {
            throw new RejectedException(Rejection.NotFound.collection(entry.name()));
          }
          check.accept(descriptor.collections().getFirst().versionVectors());
        };
    return create(
        List.of(entry.name()), new Purpose(Optional.empty(), entry.uuid(), checkAll, room));
  }

  private static Set<String> keys(List<ListedShard> shards) {
    return shards.stream()
        .flatMap(BackupCreator::files)
        .map(ShardSnapshotFileEntry::key)
        .collect(Collectors.toSet());
  }

  private StoredBackup create(List<String> named, Purpose purpose) {
    var creation = new Creation(named, purpose);
    try {
      var backup = creation.run();
      LOG.info(
          "Created backup {} of {} bytes, {} of them new",
          backup.name(),
          backup.sizeBytes(),
          backup.addedBytes());
      return backup;
    } finally {
      creation.discardUnused();
    }
  }

  /** The attempts at one backup. A later one shares the files that the earlier ones have stored. */
  private final class Creation {
    private final List<String> named;
    private final Purpose purpose;
    private final long startedMillis = clock.millis();
    private final Map<ReplicaId, List<PeerId>> suspects = new HashMap<>();

    /**
     * The sizes, by key, of the files that an attempt has set out to store, and no descriptor
     * lists.
     */
    private final Map<String, Long> added = new HashMap<>();

    Creation(List<String> named, Purpose purpose) {
      this.named = named;
      this.purpose = purpose;
    }

    StoredBackup run() {
      var pinned = pin(named, suspects);
      while (true) {
        try {
          return store(pinned);
        } catch (DamagedReplicaException damage) {
          pinned = pinOthers(pinned, damage);
        }
      }
    }

    private Pinned pinOthers(Pinned failed, DamagedReplicaException damage) {
      var tried = suspects.computeIfAbsent(damage.replica(), _ -> new ArrayList<>());
      tried.add(failed.peerOf(damage.replica()));
      if (tried.size() == ReplicaFilePinner.MAX_DAMAGED_ATTEMPTS) {
        throw damage;
      }
      LOG.warn("A backup starts over: {}", damage.getMessage());
      try {
        return pin(named, suspects);
      } catch (CompletionException _) {
        throw damage; // it explains why the shard has no replica left
      }
    }

    private StoredBackup store(Pinned pinned) {
      try {
        var descriptor = describe(pinned, origin());
        purpose.check().accept(descriptor);
        var keys = keys(pinned.shards());
        return sweeper.protecting(
            descriptor,
            keys,
            pending -> {
              upload(pinned, keys, pending);
              return publish(descriptor, keys, pending);
            });
      } finally {
        pinned.shards().forEach(shard -> shard.pinned().close());
      }
    }

    private StoredBackup.Origin origin() {
      var schedule = purpose.run().map(ScheduledRun::schedule);
      return new StoredBackup.Origin(
          startedMillis,
          clock.millis(),
          schedule.map(StoredBackupSchedule::name).orElse(null),
          schedule.map(stored -> stored.definition().id()).orElse(null),
          purpose.archive(),
          purpose.run().map(ScheduledRun::sequence).orElse(null),
          purpose.run().map(ScheduledRun::session).orElse(null));
    }

    private void upload(Pinned pinned, Set<String> keys, UUID pending) {
      var all =
          pinned.shards().stream()
              .map(shard -> new BackupUploader.ShardFiles(shard.pinned().files(), shard.files()))
              .toList();
      var lacking = uploader.findNew(all, stored(keys));
      var files = lacking.stream().flatMap(shard -> shard.files().stream()).toList();
      purpose.room().accept(bytes(files.stream()));
      files.forEach(file -> added.put(file.key(), file.extent().lengthBytes()));
      uploader.store(lacking, pending);
    }

    private StoredBackup publish(BackupDescriptor descriptor, Set<String> keys, UUID pending) {
      var stored = stored(keys);
      // Guards against deletions that ignore pending backups, such as those of an earlier release.
      if (stored.size() < keys.size()) {
        throw new RejectedException(
            new Rejection.Unavailable(
                "files of the backup have disappeared from the store; try again"));
      }
      long addedBytes = keys.stream().mapToLong(key -> added.getOrDefault(key, 0L)).sum();
      added.keySet().removeAll(keys);
      return repository.publish(
          descriptor.completed(addedBytes, PoolVerifier.tagsOf(stored)),
          peers.self(),
          clock.instant(),
          pending);
    }

    private List<StoredFile> stored(Set<String> keys) {
      // A base has one of possibly thousands of collections, whose files are all in the pool.
      return purpose.archive() != null
          ? repository.dataFiles(BackupDescriptor.SHARED_POOL, keys)
          : repository.dataFiles(BackupDescriptor.SHARED_POOL).stream()
              .filter(file -> keys.contains(file.shortName()))
              .toList();
    }

    /**
     * Keeps a failing schedule from filling the disk. In a bucket the files stay until the next
     * sweep, so that a repeated backup need not upload them again.
     */
    void discardUnused() {
      if (!added.isEmpty() && repository.isLocal()) {
        sweeper.discard(added.keySet());
      }
    }
  }

  /**
   * Retries with the current catalog, because a resharding or restore may advance, and a collection
   * being created or deleted has shards that are not open.
   */
  private Pinned pin(List<String> named, Map<ReplicaId, List<PeerId>> suspects) {
    var entries = entries(named);
    for (int attempt = 1; ; attempt++) {
      try {
        return pinOnce(entries, suspects);
      } catch (CompletionException | RejectedException e) {
        if (attempt == MAX_PIN_ATTEMPTS || !isTransient(Futures.cause(e))) {
          throw e;
        }
      }
      peers.scheduler().pause(PIN_BACKOFF.after(attempt)).join();
      entries = named.isEmpty() ? remaining(entries) : entries(named);
    }
  }

  private Pinned pinOnce(
      Collection<CollectionEntry> entries, Map<ReplicaId, List<PeerId>> suspects) {
    entries.forEach(BackupCreator::requireComplete);
    var shards = pinner.hold(entries, suspects);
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

  private boolean isTransient(Throwable failure) {
    if (DamagedReplicaException.descriptionIn(failure).isPresent()) {
      return peers.candidates().size() > 1; // another replica may be about to become current
    }
    return failure instanceof RejectedException e
        && !(e.rejection() instanceof Rejection.Internal
            || e.rejection() instanceof Rejection.Unavailable);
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
              SnapshotHeader.Content.of(entry, List.copyOf(manifests.keySet()))
                  .withPlacements(catalog.state(), entry.uuid()),
              manifests));
    }
    var descriptor =
        new BackupDescriptor(
            BackupDescriptor.FILE_IDS_FORMAT,
            BackupDescriptor.SHARED_POOL,
            bytes(pinned.shards().stream().flatMap(BackupCreator::files)),
            0,
            collections,
            catalog.state().aliases(),
            origin,
            List.of());
    return descriptor.only(descriptor.collectionNames());
  }

  private static Stream<ShardSnapshotFileEntry> files(ListedShard shard) {
    return shard.files().stream();
  }

  private static long bytes(Stream<ShardSnapshotFileEntry> files) {
    return files.mapToLong(file -> file.extent().lengthBytes()).sum();
  }
}
