package io.sampo.cluster.backup;

import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.backup.SnapshotsApi.Download;
import io.sampo.cluster.api.backup.SnapshotsApi.Stored;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.backup.restore.CatalogRestoresApi;
import io.sampo.cluster.backup.restore.PartialSnapshotSynchronizer;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.restore.StagedSnapshots;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.SnapshotCollectionResolver;
import io.sampo.cluster.backup.snapshot.SnapshotCreator;
import io.sampo.cluster.backup.store.DownloadGuard;
import io.sampo.cluster.backup.store.HttpSnapshotDownloader;
import io.sampo.cluster.backup.store.SnapshotDirectory;
import io.sampo.cluster.backup.store.SnapshotNames;
import io.sampo.cluster.backup.store.SnapshotRecoveryUrlResolver;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.backup.task.FailureLog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.NamedInputStream;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.snapshot.SnapshotWriter;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the snapshot API for this peer, on a local folder or a bucket. */
final class SnapshotService implements SnapshotsApi {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);
  private static final RestoreOptions SNAPSHOT_PRIORITY =
      new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null);
  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofMinutes(1);

  /** How long a temporary snapshot waits for its download to begin. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final BackupContext context;
  private final SnapshotSettings settings;
  private final SnapshotCreator creator;
  private final StagedSnapshots staged;
  private final SnapshotOperationCounters counts;
  private final TemporaryFiles temporary;
  private final SnapshotStore store;
  private final SnapshotNames names;
  private final HttpSnapshotDownloader download;
  private final PartialSnapshotSynchronizer partial;
  private final BackupsApi backups;
  private final RestoreService restores;
  private final ArchivesApi archives;

  /** Names reserved for snapshots that are being added to the store. */
  private final Set<String> claimed = ConcurrentHashMap.newKeySet();

  SnapshotService(
      BackupContext context,
      SnapshotSettings settings,
      SnapshotCreator creator,
      StagedSnapshots staged,
      RestoreService restores,
      SnapshotOperationCounters counts,
      BackupsApi backups,
      ArchivesApi archives) {
    this.context = context;
    this.settings = settings;
    this.creator = creator;
    this.staged = staged;
    this.restores = restores;
    this.counts = counts;
    this.backups = backups;
    this.archives = archives;
    temporary = context.temporary();
    store = context.store();
    names = new SnapshotNames(context.self(), settings.bucket().isPresent());
    download = new HttpSnapshotDownloader(settings.connector(), DOWNLOAD_TIMEOUT);
    partial = new PartialSnapshotSynchronizer(context, download);
  }

  @Override
  public ArchivesApi archives() {
    return archives;
  }

  @Override
  public RestoresApi restores() {
    return new CatalogRestoresApi(context);
  }

  @Override
  public CompletionStage<List<SnapshotEntry>> list(SnapshotScope scope) {
    return context.async(() -> directory(scope).list());
  }

  @Override
  public CompletionStage<Download> file(SnapshotScope scope, String name) {
    return context.async(() -> {
      var file = directory(scope).file(name);
      return new Download(
          name,
          file.sizeBytes(),
          () -> store.read(file.name()),
          new Stored(file.written(), (offset, length) -> store.read(file.name(), offset, length)));
    });
  }

  @Override
  public CompletionStage<Boolean> delete(SnapshotScope scope, String name) {
    return context.async(() -> {
      directory(scope).remove(name);
      return true;
    });
  }

  /** Long tasks have no timeout, so none begins on a disk that is known to hang. */
  private <T> CompletionStage<T> runLongTask(String action, SnapshotScope scope, Supplier<T> work) {
    return FailureLog.watch(
        action + scope.named().map(name -> " of collection " + name).orElse(" of the storage"),
        context.members().hasHungDisk(context.self())
            ? RejectedException.failed(Rejection.ShardUnavailable.hungDisk(context.self()))
            : CompletableFuture.supplyAsync(work, context.longTasks()));
  }

  /** Finds the snapshots of a collection, also of a deleted one that still has some. */
  private SnapshotDirectory directory(SnapshotScope scope) {
    var state = context.state();
    if (scope.named().filter(name -> state.resolve(name).isEmpty() && isValid(name)).isPresent()) {
      var left = new SnapshotDirectory(store, SnapshotNames.folder(scope));
      if (!left.list().isEmpty()) {
        return left;
      }
    }
    return new SnapshotDirectory(store, SnapshotNames.folder(known(scope)));
  }

  private SnapshotScope known(SnapshotScope scope) {
    return SnapshotCollectionResolver.known(context.state(), scope);
  }

  /** Keeps a client's text from addressing another folder. */
  private static boolean isValid(String collection) {
    var violations = new ValidationErrors();
    violations.newCollectionName("collection_name", collection);
    return violations.isEmpty();
  }

  @Override
  public CompletionStage<SnapshotEntry> create(SnapshotScope scope) {
    return runLongTask("create a snapshot", scope, () -> createNow(scope));
  }

  @Override
  public CompletionStage<Download> createTemporary(SnapshotScope wanted) {
    return runLongTask(
        "create a snapshot",
        wanted,
        () -> {
          var scope = known(wanted);
          return temporaryDownload(scope, file -> Optional.of(written(scope, file).snapshot()))
              .orElseThrow();
        });
  }

  /**
   * Writes a snapshot to a temporary file that lasts as long as its download. If the client has
   * left, the HTTP server drops the response without notice, so a timer deletes the file too.
   */
  private Optional<Download> temporaryDownload(
      SnapshotScope scope, Function<Path, Optional<SnapshotWriter.WrittenSnapshot>> write) {
    var file = temporary.next();
    try {
      return write
          .apply(file)
          .map(written ->
              new Download(
                  names.name(scope, now()),
                  written.sizeBytes(),
                  () -> ImmutableFileOperations.readAndDelete(file),
                  null));
    } catch (RuntimeException e) {
      DISK.delete(file);
      throw e;
    } finally {
      context.scheduler().later(START_TIMEOUT, context.shortTasks(), () -> DISK.delete(file));
    }
  }

  @Override
  public BackupsApi backups() {
    return backups;
  }

  @Override
  public CompletionStage<ShardManifest> manifest(SnapshotScope.OfShard shard) {
    return runLongTask("list the files", shard, () -> partial.manifest(shard));
  }

  @Override
  public CompletionStage<Optional<Download>> createTemporary(
      SnapshotScope.OfShard shard, ShardManifest known) {
    return runLongTask(
        "create a partial snapshot",
        shard,
        () -> temporaryDownload(known(shard), file -> creator.writePartial(shard, known, file)));
  }

  @Override
  public CompletionStage<Boolean> follow(
      SnapshotScope.OfShard shard, URI server, @Nullable String apiKey, InetAddress client) {
    return runLongTask(
        "restore a partial snapshot",
        shard,
        () ->
            partial.follow(
                shard,
                server,
                allowFetching(client),
                apiKey,
                (archive, own) -> restore(shard, archive, SNAPSHOT_PRIORITY, () -> own)));
  }

  private SnapshotCreator.Created<SnapshotWriter.WrittenSnapshot> written(
      SnapshotScope scope, Path file) {
    return counted(scope, () -> creator.write(scope, file));
  }

  private <T> T counted(SnapshotScope scope, Supplier<T> make) {
    return scope.named().map(name -> counts.creating(name, make)).orElseGet(make);
  }

  private SnapshotEntry make(SnapshotScope scope, Path file) {
    var shelf = new SnapshotDirectory(store, SnapshotNames.folder(scope));
    if (settings.config().get(StorageKeys.SNAPSHOTS_STORAGE) == StorageKeys.SnapshotStorage.LINKS) {
      var unpacked = counted(scope, () -> creator.link(scope, file));
      return named(shelf, scope, name -> shelf.add(unpacked.snapshot(), name))
          .omitting(unpacked.omitted());
    }
    var written = written(scope, file);
    return named(shelf, scope, name -> shelf.add(file, name, written.snapshot().sha256()))
        .omitting(written.omitted());
  }

  private SnapshotEntry createNow(SnapshotScope wanted) {
    var scope = known(wanted);
    var file = temporary.next();
    try {
      var entry = make(scope, file);
      LOG.info("Created snapshot {} of {} bytes", entry.name(), entry.sizeBytes());
      return entry;
    } finally {
      DISK.delete(file);
    }
  }

  @Override
  public CompletionStage<Boolean> recover(
      SnapshotScope scope, SnapshotSource source, RestoreOptions recovery) {
    return switch (source) {
      case SnapshotSource.Upload(var write) ->
          context
              .async(temporary::next)
              .thenCompose(file ->
                  write
                      .apply(file)
                      .thenComposeAsync(_ -> restored(scope, file, recovery), context.shortTasks())
                      .whenComplete((_, _) -> DISK.delete(file)));
      case SnapshotSource.StartupFile(var file) -> restored(scope, file, recovery);
      case SnapshotSource.Stored(var name) ->
          restoreInto(
              scope,
              () ->
                  restoreDownload(store.read(directory(scope).file(name).name()), scope, recovery));
      case SnapshotSource.Location(var uri, var client) ->
          restoreInto(scope, () -> restoreFrom(uri, client, scope, recovery));
    };
  }

  private CompletionStage<Boolean> restored(
      SnapshotScope scope, Path file, RestoreOptions recovery) {
    return restoreInto(scope, () -> restoreFile(file, scope, recovery));
  }

  private CompletionStage<Boolean> restoreInto(SnapshotScope scope, Runnable work) {
    return runLongTask(
        "restore a snapshot",
        scope,
        () -> {
          RestorePlan.checkTarget(scope, context.state());
          work.run();
          return true;
        });
  }

  /** Restores the snapshot at the URL of a server, a bucket or a file. */
  private void restoreFrom(
      URI from, InetAddress client, SnapshotScope scope, RestoreOptions recovery) {
    if (LenientUrlParser.hasHttpScheme(from)) {
      var guard = allowFetching(client);
      restoreDownload(
          download.fetch(from, guard, recovery.apiKey(), temporary.folder()), scope, recovery);
    } else if (SnapshotRecoveryUrlResolver.isInBucket(from, settings.bucket())) {
      restoreDownload(openInBucket(from), scope, recovery);
    } else {
      restoreFile(SnapshotRecoveryUrlResolver.file(from, settings.folder()), scope, recovery);
    }
  }

  /**
   * Restores a snapshot from a download stream. A Sampo snapshot is extracted as it arrives. A
   * Qdrant snapshot needs random access, so it is first saved to a temporary file.
   */
  private void restoreDownload(InputStream content, SnapshotScope scope, RestoreOptions recovery) {
    var file = temporary.next();
    try (var in = new PushbackInputStream(content, QdrantStorageReader.PROBE_BYTES)) {
      var start = in.readNBytes(QdrantStorageReader.PROBE_BYTES);
      in.unread(start);
      if (QdrantStorageReader.isSnapshot(start)) {
        try (var out = new IncrementalFsync(LocalDisk.INSTANCE).write(file)) {
          in.transferTo(out);
        }
        restoreFile(file, scope, recovery);
      } else {
        restore(scope, in, recovery);
      }
    } catch (IOException e) {
      throw StorageException.of(file, e);
    } finally {
      DISK.delete(file);
    }
  }

  private void restoreFile(Path file, SnapshotScope scope, RestoreOptions recovery) {
    if (QdrantStorageReader.isSnapshot(file)) {
      runRestore(
          scope,
          recovery,
          () -> staged.readQdrant(scope, file, file.startsWith(temporary.root()), recovery));
    } else {
      restore(scope, new NamedInputStream(file, UnpackedSnapshot.open(file)), recovery);
    }
  }

  private DownloadGuard allowFetching(InetAddress client) {
    if (!settings.config().get(ServiceKeys.ENABLE_SNAPSHOT_URL_RECOVERY)) {
      throw RejectedException.forbidden(
          "Snapshots are not fetched by URL: service.enable_snapshot_url_recovery is off");
    }
    return new DownloadGuard(client, settings.config().get(ServiceKeys.HTTP_PORT));
  }

  /**
   * Opens the snapshot at a bucket's URL. The URL must be in the configured bucket, because the
   * server has no credentials for other buckets.
   */
  private InputStream openInBucket(URI from) {
    var name = SnapshotRecoveryUrlResolver.inBucket(from, settings.bucket().orElseThrow());
    if (store.find(name).isEmpty()) {
      throw RejectedException.badRequest(
          "Snapshot file \"" + LenientUrlParser.redacted(from) + "\" does not exist");
    }
    return download.guarded(from, store.read(name), temporary.folder(), () -> {});
  }

  private void restore(SnapshotScope scope, InputStream archive, RestoreOptions recovery) {
    restore(scope, archive, recovery, () -> partial.own((SnapshotScope.OfShard) scope));
  }

  private void restore(
      SnapshotScope scope,
      InputStream archive,
      RestoreOptions recovery,
      Supplier<PinnedReplicaFiles> own) {
    try (archive) {
      runRestore(scope, recovery, () -> staged.extract(scope, archive, recovery, own));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stages a snapshot and waits for its restore, which the metrics count meanwhile. */
  private void runRestore(
      SnapshotScope scope, RestoreOptions options, Supplier<RestoreSource> stage) {
    Runnable work = () -> restoreAndReport(scope, stage.get(), options);
    scope.named().ifPresentOrElse(name -> counts.restoring(knownName(name), work), work);
  }

  /** Runs a restore, and tells its client of the shards that it has left out. */
  private void restoreAndReport(SnapshotScope scope, RestoreSource source, RestoreOptions options) {
    var before = context.state();
    restores.restore(source, options.warnings());
    var warnings = options.warnings().andThen(LOG::warn);
    for (var plan : source.outline().plans()) {
      var entry = context.state().resolve(plan.collection());
      var missing = entry.flatMap(RestoreRules::describeMissing);
      if (missing.isPresent()) {
        options.missing().accept(RestoreRules.missing(entry.orElseThrow()));
        warnings.accept("The restore is partial: " + missing.get());
      } else if (!(scope instanceof SnapshotScope.OfShard)
          && plan.shards().size() < plan.content().shardCount()
          && before.resolve(plan.collection()).flatMap(RestoreRules::describeMissing).isEmpty()) {
        warnings.accept(
            "The snapshot has %d of the %d shards of `%s`. The others stay as they were"
                .formatted(plan.shards().size(), plan.content().shardCount(), plan.collection()));
      }
    }
  }

  private String knownName(String nameOrAlias) {
    return context.state().resolve(nameOrAlias).map(CollectionEntry::name).orElse(nameOrAlias);
  }

  /**
   * Adds a snapshot under a unique name. If the name is taken, the timestamp in it is advanced one
   * second at a time.
   */
  private SnapshotEntry named(
      SnapshotDirectory shelf, SnapshotScope scope, Function<String, SnapshotEntry> add) {
    for (var time = now(); ; time = time.plusSeconds(1)) {
      var name = names.name(scope, time);
      if (claimed.add(name)) {
        try {
          if (!shelf.isTaken(name)) {
            return add.apply(name);
          }
        } finally {
          claimed.remove(name);
        }
      }
    }
  }

  private LocalDateTime now() {
    return LocalDateTime.ofInstant(context.clock().instant(), ZoneOffset.UTC);
  }
}
