package io.sampo.cluster.operations.snapshot.backup;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.operations.diagnostics.PeerBroadcastClient;
import io.sampo.cluster.operations.schedule.BackupSchedules;
import io.sampo.cluster.operations.schedule.StoredBackupSchedule;
import io.sampo.cluster.operations.snapshot.api.BackupsApi;
import io.sampo.cluster.operations.snapshot.api.BackupsApi.Backup;
import io.sampo.cluster.operations.snapshot.archive.ReplicaFilePinner;
import io.sampo.cluster.operations.snapshot.restore.RestoreLock;
import io.sampo.cluster.operations.snapshot.restore.SnapshotRestorer;
import io.sampo.cluster.operations.snapshot.restore.SoleReplicaFiles;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.SystemClockScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Routes each backup operation to a peer whose store has the backup, and runs this peer's part of
 * it.
 */
public final class BackupService implements BackupsApi {
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The services of this peer.
   *
   * @param shortTasks the executor for short tasks such as listing
   * @param longTasks the executor for whole backups and restores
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

  private final Dependencies node;
  private final RestoreLock restoreLock;
  private final SoleReplicaFiles files;
  private final BackupRepository repository;
  private final BackupSweeper sweeper;
  private final BackupPeers peers;
  private final BackupStaging staging;
  private final BackupCreator creator;
  private final BackupRestorer restorer;

  public BackupService(
      Dependencies node,
      BackupRepository repository,
      ReplicaFilePinner pinner,
      SnapshotRestorer snapshots,
      RestoreLock restoreLock) {
    this.node = node;
    this.restoreLock = restoreLock;
    this.repository = repository;
    files = snapshots.files();
    sweeper = new BackupSweeper(repository, SystemClockScheduler.INSTANCE, node.ids());
    peers =
        new BackupPeers(
            node.self(), node.cluster().queries(), node.cluster().members(), this::handle);
    staging = new BackupStaging(repository, peers, repository.temporary(), node.memory());
    creator = new BackupCreator(node.catalog(), pinner, repository, sweeper, peers, node.clock());
    restorer =
        new BackupRestorer(
            staging,
            snapshots,
            new ReplicaSetInstaller(node.catalog(), node.cluster().gateway(), peers),
            node.ids(),
            node.shortTasks());
  }

  /** Starts handling the requests of other peers. */
  public void serve() {
    peers.serve();
  }

  @Override
  public CompletionStage<Backup> create(List<String> collections) {
    return exclusively(() -> creator.create(collections, Optional.empty()));
  }

  CompletionStage<Backup> create(StoredBackupSchedule stored) {
    return exclusively(() -> creator.create(stored.schedule().collections(), Optional.of(stored)));
  }

  @Override
  public CompletionStage<List<Backup>> list() {
    return shortTask(
        () -> {
          var byName = new TreeMap<String, Backup>();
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
  private static long takenMillis(Backup backup) {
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

  public CompletionStage<Boolean> isAnyPeerRestoring() {
    return shortTask(
        () ->
            restoreLock.isRestoring()
                || peers
                    .askOthers(new BackupRequest.IsRestoring(true))
                    .byPeer()
                    .containsValue(true));
  }

  CompletionStage<Boolean> expire(String backup) {
    return route(backup, new BackupRequest.Expire(backup));
  }

  @Override
  public CompletionStage<Verification> verify(String backup) {
    return route(backup, new BackupRequest.Verify(backup));
  }

  @Override
  public BackupSchedules schedules() {
    var gateway = node.cluster().gateway();
    return new BackupSchedules(
        node.catalog(),
        command -> gateway.execute(command, null),
        gateway::olderPeer,
        node.clock(),
        node.ids());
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
                            "Backup %s not found; the peers %s are down or run an earlier version"
                                .formatted(backup, responses.missing()))));
  }

  private CompletionStage<?> handle(BackupRequest<?> request) {
    return switch (request) {
      case BackupRequest.ListBackups(var known) ->
          shortTask(() -> new BackupRequest.Listing(repository.list(known)));
      case BackupRequest.Has(var backup) -> shortTask(() -> repository.find(backup).isPresent());
      case BackupRequest.Restore(var backup, var collections) ->
          CompletableFuture.runAsync(
                  () -> restoreLock.restore(() -> restorer.restore(backup, collections)),
                  node.longTasks())
              .thenCompose(_ -> propagated());
      case BackupRequest.Verify(var backup) -> exclusively(() -> restorer.verify(backup));
      case BackupRequest.Delete(var backup) -> exclusively(done(() -> sweeper.delete(backup)));
      case BackupRequest.Expire(var backup) -> exclusively(done(() -> sweeper.expire(backup)));
      case BackupRequest.IsRestoring(var snapshotsToo) ->
          CompletableFuture.completedStage(
              snapshotsToo ? restoreLock.isRestoring() : restorer.isRestoring());
      case BackupRequest.CatalogIndex() -> shortTask(() -> node.catalog().state().index());
      case BackupRequest.Upload upload -> fileTask(() -> creator.upload(upload));
      case BackupRequest.ReadChunk chunk -> shortTask(() -> staging.read(chunk));
      case BackupRequest.Stage(var shard, var retain) ->
          fileTask(() -> staging.stage(shard, retain));
      case BackupRequest.Hosts(var collection, var shard, var index) ->
          atCatalog(
              index, () -> node.replicas().find(new ReplicaId(collection, shard)).isPresent());
      case BackupRequest.Install(var shard, var collection, var target, var index) ->
          atCatalog(
              index, () -> files.replace(new ReplicaId(collection, target), staging.folder(shard)));
      case BackupRequest.Discard(var operation) ->
          shortTask(done(() -> staging.discard(operation)));
    };
  }

  /** Lets the other peers learn of the restored aliases and replicas. A slow one fails nothing. */
  private CompletionStage<Boolean> propagated() {
    return node.cluster()
        .members()
        .awaitCatalog(node.catalog().state().index(), MetadataCommandClient.DEFAULT_TIMEOUT)
        .handle((_, _) -> true);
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
    return CompletableFuture.supplyAsync(() -> restoreLock.exclusively(work), node.longTasks());
  }
}
