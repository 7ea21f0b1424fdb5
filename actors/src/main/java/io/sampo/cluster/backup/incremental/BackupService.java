package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.backup.restore.LocalForkReplicas;
import io.sampo.cluster.backup.restore.PeerRestoreClient;
import io.sampo.cluster.backup.restore.RestoreClient;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.restore.SoleReplicaFiles;
import io.sampo.cluster.backup.schedule.BackupSchedules;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.PeerBroadcastClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes each backup operation to a peer whose store has the backup, and runs this peer's part of
 * it.
 */
public final class BackupService implements BackupsApi {
  private static final Logger LOG = LoggerFactory.getLogger(BackupService.class);
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The services of this peer.
   *
   * @param shortTasks the executor for short tasks such as listing
   * @param longTasks the executor for whole backups
   */
  public record Dependencies(
      PeerId self,
      Catalog catalog,
      ReplicaRegistry replicas,
      ClusterAccess cluster,
      MemoryBudget memory,
      InstantSource clock,
      Supplier<UUID> ids,
      Executor shortTasks,
      Executor longTasks) {}

  /**
   * What backups need to work across peers.
   *
   * @param fileTasks uploads and downloads shards; separate from the long tasks, which wait for it
   */
  public record ClusterAccess(
      MetadataCommandClient gateway,
      ClusterMembershipView members,
      PeerBroadcastClient queries,
      Executor fileTasks) {}

  /** The archives of operations, which build on backups. */
  public interface Archives {
    /** Returns true if a collection's archive has the backup as a base. Blocks. */
    boolean needs(UUID collection, String backup);

    /**
     * Reads the chunks that continue a base, and throws if one is missing or damaged. Blocks.
     *
     * @return their number and size
     */
    VerifiedContent verify(UUID collection, String base);

    /** Has the archives record which of their bases are damaged. Blocks, and never throws. */
    void inspectBases();

    CompletionStage<?> handle(BackupRequest.OfArchive<?> request);
  }

  private final Dependencies node;
  private final Supplier<RestoreService> restores;
  private final SoleReplicaFiles files;
  private final LocalForkReplicas forks;
  private final BackupRepository repository;
  private final BackupSweeper sweeper;
  private final PeerTasks peers;
  private final BackupStaging staging;
  private final BackupCreator creator;
  private final BaseIndex bases;
  private volatile @Nullable Archives archives;

  /** Creating, verifying and deleting backups take turns on this peer. */
  private final PerKeyTaskQueue<BackupService> turns = new PerKeyTaskQueue<>();

  /** A sweep reads all descriptors, so the bases that wait for a turn share one. */
  private final Set<String> expiredBases = ConcurrentHashMap.newKeySet();

  /** A repeated step of a restore may ask for a shard whose download is still running. */
  private final PerKeyTaskQueue<Path> downloads = new PerKeyTaskQueue<>();

  public BackupService(
      Dependencies node,
      BackupRepository repository,
      ReplicaFilePinner pinner,
      SoleReplicaFiles files,
      LocalForkReplicas forks,
      Supplier<RestoreService> restores) {
    this.node = node;
    this.restores = restores;
    this.repository = repository;
    this.files = files;
    this.forks = forks;
    sweeper = new BackupSweeper(repository, SystemScheduler.INSTANCE, node.ids());
    peers =
        new PeerTasks(
            node.self(), node.cluster().queries(), node.cluster().members(), this::handle);
    staging = new BackupStaging(repository, peers, repository.temporary(), node.memory());
    creator =
        new BackupCreator(
            node.catalog(),
            pinner,
            repository,
            sweeper,
            peers,
            node.clock(),
            () -> node.cluster().gateway().allPeersSupport(PeerProtocolVersions.RELEASE_0_4));
    bases = new BaseIndex(repository);
  }

  /** Starts handling the requests of other peers. */
  public void serve() {
    peers.serve();
  }

  @Override
  public CompletionStage<Backup> create(List<String> collections) {
    return exclusively(() -> creator.create(collections, Optional.empty()).describe());
  }

  CompletionStage<StoredBackup> create(StoredBackupSchedule stored) {
    return exclusively(() -> creator.create(stored.schedule().collections(), Optional.of(stored)));
  }

  @Override
  public CompletionStage<List<Backup>> list() {
    return listStored().thenApply(all -> all.stream().map(StoredBackup::describe).toList());
  }

  CompletionStage<List<StoredBackup>> listStored() {
    return shortTask(
        () -> {
          var byName = new TreeMap<String, StoredBackup>();
          repository.list(Set.of()).forEach(backup -> byName.put(backup.name(), backup));
          for (var listing :
              peers.askOthers(new BackupRequest.ListBackups(byName.keySet())).byPeer().values()) {
            listing.backups().forEach(backup -> byName.put(backup.name(), backup));
          }
          return byName.values().stream()
              .sorted(Comparator.comparingLong(BackupService::takenMillis))
              .toList();
        });
  }

  /** Prefers the time in the descriptor, because copying a store changes the times of its files. */
  private static long takenMillis(StoredBackup backup) {
    return backup.origin() == null ? backup.createdMillis() : backup.origin().capturedMillis();
  }

  @Override
  public CompletionStage<Boolean> restore(String backup, List<String> collections) {
    return route(backup, new BackupRequest.Restore(backup, collections));
  }

  @Override
  public CompletionStage<Boolean> delete(String backup) {
    return route(backup, new BackupRequest.Delete(backup));
  }

  /** Opens the source of a restore. Blocks. */
  public RestoreSource open(UUID job, RestoreEntry.Source.Backup backup) {
    return source(job, backup);
  }

  private BackupSource source(UUID job, RestoreEntry.Source.Backup backup) {
    return source(job, backup, Optional.of(node.catalog()), null);
  }

  private BackupSource source(
      UUID job,
      RestoreEntry.Source.Backup backup,
      Optional<Catalog> catalog,
      @Nullable String target) {
    return new BackupSource(
        job, backup, staging, catalog, node.shortTasks(), target, this::inspectBases);
  }

  /** Any backup may share its files with bases. */
  private void inspectBases() {
    Objects.requireNonNull(archives).inspectBases();
  }

  /** Sets the archives. Call it before {@link #serve}. */
  public void useArchives(Archives value) {
    archives = value;
  }

  public PeerTasks peers() {
    return peers;
  }

  /**
   * Backs up a collection for its archive. Blocks.
   *
   * @param check may reject the shards
   * @param room may reject the bytes that other peers would add to this peer's store
   */
  public StoredBackup createBase(
      CollectionEntry entry, Consumer<Map<Integer, VersionVector>> check, LongConsumer room) {
    return exclusively(() -> creator.createBase(entry, check, room)).toCompletableFuture().join();
  }

  /** Opens a base for a restore into a new collection. Blocks. */
  public BackupSource openBase(UUID job, String backup, String target) {
    var all = new RestoreEntry.Source.Backup(backup, List.of());
    return source(job, all, Optional.of(node.catalog()), target);
  }

  /**
   * Returns when a collection's archive stored each of its backups in this peer's store. Blocks.
   */
  public Map<String, Instant> basesOf(UUID collection) {
    return bases.basesOf(collection);
  }

  /** Deletes bases from this peer's store, unless a restore still needs them. Blocks. */
  public void deleteBases(Set<String> backups) {
    if (!backups.isEmpty()) {
      expiredBases.addAll(backups);
      exclusively(done(this::deleteExpiredBases)).toCompletableFuture().join();
    }
  }

  private void deleteExpiredBases() {
    expiredBases.removeIf(this::isKeptForRestore);
    var batch = Set.copyOf(expiredBases);
    if (!batch.isEmpty()) {
      sweeper.deleteBases(batch);
      expiredBases.removeAll(batch);
    }
  }

  /**
   * Returns why a base in this peer's store cannot be restored. The store is examined once for all
   * calls with the same {@code period}, unless {@link #forgetDamage} is called. Blocks.
   */
  public Optional<BaseDamage> damageOf(String base, long period) {
    return bases.damageOf(base, period);
  }

  /** Makes the next {@link #damageOf} examine the store. Blocks. */
  public void forgetDamage() {
    bases.invalidate();
  }

  /** Returns the definition of the collection in a base, unless that cannot be read. Blocks. */
  public Optional<SnapshotHeader.Content> definitionIn(String base) {
    return collectionIn(base).map(BackupDescriptor.CollectionBackup::content);
  }

  /** Returns the shards whose files in a base hold deleted or overwritten data. Blocks. */
  public List<ShardId> shardsWithDeletedData(String base) {
    return collectionIn(base)
        .map(BackupDescriptor.CollectionBackup::shardsWithDeletedData)
        .orElse(List.of());
  }

  private Optional<BackupDescriptor.CollectionBackup> collectionIn(String base) {
    return repository
        .find(base)
        .flatMap(repository::readIfValid)
        .flatMap(descriptor -> descriptor.collections().stream().findFirst());
  }

  /** Returns the client with which this peer's supervisors drive restores. */
  public RestoreClient restoreClient() {
    return new PeerRestoreClient(
        peers, this::find, node.cluster().gateway(), node.cluster().members());
  }

  private CompletionStage<Optional<PeerId>> find(String backup) {
    return shortTask(() -> Optional.of(locate(backup))).exceptionally(_ -> Optional.empty());
  }

  private void restoreHere(String backup, List<String> collections) {
    var source = source(node.ids().get(), new RestoreEntry.Source.Backup(backup, collections));
    source.check();
    restores.get().restore(source);
  }

  private VerifiedContent verifyHere(String backup) {
    var all = new RestoreEntry.Source.Backup(backup, List.of());
    try (var source = source(node.ids().get(), all, Optional.empty(), null)) {
      var verification = source.check();
      int validated = 0;
      while (validated < verification.shards()) {
        validated = source.validate(validated);
      }
      if (source.unmarkDamaged()) {
        inspectBases();
      }
      return source
          .archive()
          .map(collection -> Objects.requireNonNull(archives).verify(collection, backup))
          .map(verification::plus)
          .orElse(verification);
    }
  }

  private void deleteHere(String backup) {
    if (restoresOf(backup).anyMatch(restore -> restore.stage().isRunning())) {
      throw new RejectedException(
          new Rejection.BadRequest("Backup " + backup + " is being restored; abort that first"));
    }
    repository
        .find(backup)
        .flatMap(repository::archiveOf)
        .filter(collection -> Objects.requireNonNull(archives).needs(collection, backup))
        .ifPresent(
            collection -> {
              throw new RejectedException(
                  new Rejection.BadRequest(
                      "Backup %s is a base of archive %s, and expires with its retain_sec. To delete both now, use DELETE /archives/%s"
                          .formatted(backup, collection, collection)));
            });
    sweeper.delete(backup);
  }

  private void expireHere(String backup) {
    if (!isKeptForRestore(backup)) {
      sweeper.delete(backup);
    }
  }

  private boolean isKeptForRestore(String backup) {
    boolean isKept = restoresOf(backup).anyMatch(RestoreEntry::needsAttention);
    if (isKept) {
      LOG.warn("Keeping expired backup {}, whose restore has not finished", backup);
    }
    return isKept;
  }

  private Stream<RestoreEntry> restoresOf(String backup) {
    return node.catalog().state().collections().values().stream()
        .flatMap(entry -> Stream.ofNullable(entry.restore()))
        .filter(
            restore ->
                restore.job().source() instanceof RestoreEntry.Source.Backup source
                    && source.name().equals(backup));
  }

  CompletionStage<Boolean> expire(String backup) {
    return route(backup, new BackupRequest.Expire(backup));
  }

  @Override
  public CompletionStage<Verification> verify(String backup) {
    return route(backup, new BackupRequest.Verify(backup))
        .thenApply(read -> new Verification(read.shards(), read.files(), read.sizeBytes()));
  }

  @Override
  public BackupSchedules schedules() {
    var gateway = node.cluster().gateway();
    return new BackupSchedules(
        node.catalog(), command -> gateway.execute(command, null), node.clock(), node.ids());
  }

  private <R> CompletionStage<R> route(String backup, BackupRequest<R> request) {
    return shortTask(() -> locate(backup)).thenCompose(peer -> peers.ask(peer, request));
  }

  private PeerId locate(String backup) {
    if (repository.find(backup).isPresent()) {
      return node.self();
    }
    var responses = peers.askOthers(new BackupRequest.Has(backup));
    return responses.byPeer().entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(
            () ->
                responses.missing().isEmpty()
                    ? BackupRepository.notFound(backup)
                    : new RejectedException(
                        new Rejection.NotFound(
                            "Backup %s not found; the peers %s are down"
                                .formatted(backup, responses.missing()))));
  }

  private CompletionStage<?> handle(BackupRequest<?> request) {
    return switch (request) {
      case BackupRequest.ListBackups(var known) ->
          shortTask(() -> new BackupRequest.Listing(repository.list(known)));
      case BackupRequest.Has(var backup) -> shortTask(() -> repository.find(backup).isPresent());
      case BackupRequest.Restore(var backup, var collections) ->
          shortTask(done(() -> restoreHere(backup, collections)));
      case BackupRequest.RunStep(var collection, var since) ->
          restores.get().runStep(collection, since).thenApply(_ -> true);
      case BackupRequest.Fork(var task) -> forks.run(task);
      case BackupRequest.OfArchive<?> archive -> Objects.requireNonNull(archives).handle(archive);
      case BackupRequest.Verify(var backup) -> exclusively(() -> verifyHere(backup));
      case BackupRequest.Delete(var backup) -> exclusively(done(() -> deleteHere(backup)));
      case BackupRequest.Expire(var backup) -> exclusively(done(() -> expireHere(backup)));
      case BackupRequest.IsRestoring _ -> CompletableFuture.completedStage(restores.get().isBusy());
      case BackupRequest.CatalogIndex() -> shortTask(() -> node.catalog().state().index());
      case BackupRequest.Upload upload -> fileTask(() -> creator.upload(upload));
      case BackupRequest.ReadChunk chunk -> shortTask(() -> staging.read(chunk));
      case BackupRequest.Stage(var shard, var retain) ->
          downloads.take(staging.folder(shard), () -> fileTask(() -> staging.stage(shard, retain)));
      case BackupRequest.Install(var shard, var collection, var target, var index, var keepsKeys) ->
          atCatalog(
              index,
              () ->
                  files.replace(
                      new ReplicaId(collection, target), staging.folder(shard), keepsKeys, index));
      case BackupRequest.Vacuum(var collection, var shard) ->
          node.replicas()
              .find(new ReplicaId(collection, shard))
              .map(replica -> replica.files().vacuum().thenApply(_ -> true))
              .orElseGet(() -> CompletableFuture.completedStage(false));
      case BackupRequest.Discard(var operation) ->
          shortTask(done(() -> staging.discard(operation)));
    };
  }

  private static Supplier<Boolean> done(Runnable work) {
    return () -> {
      work.run();
      return true;
    };
  }

  private <T> CompletionStage<T> atCatalog(long index, Supplier<T> work) {
    return node.catalog().await(index, CATALOG_TIMEOUT).thenCompose(_ -> shortTask(work));
  }

  private <T> CompletionStage<T> shortTask(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, node.shortTasks());
  }

  private <T> CompletionStage<T> fileTask(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, node.cluster().fileTasks());
  }

  private <T> CompletionStage<T> exclusively(Supplier<T> work) {
    return turns.take(this, () -> CompletableFuture.supplyAsync(work, node.longTasks()));
  }
}
