package io.sampo.cluster.backup;

import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.archive.ArchiveContext;
import io.sampo.cluster.backup.archive.ArchiveService;
import io.sampo.cluster.backup.incremental.BackupRepository;
import io.sampo.cluster.backup.incremental.BackupService;
import io.sampo.cluster.backup.incremental.LocalBackups;
import io.sampo.cluster.backup.incremental.ScheduledBackups;
import io.sampo.cluster.backup.incremental.StoreCopier;
import io.sampo.cluster.backup.restore.CatalogRestoresApi;
import io.sampo.cluster.backup.restore.LocalForkReplicas;
import io.sampo.cluster.backup.restore.PeerRestoreClient;
import io.sampo.cluster.backup.restore.RestoreClient;
import io.sampo.cluster.backup.restore.RestoreJob;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.restore.SoleReplicaFiles;
import io.sampo.cluster.backup.restore.StagedSnapshots;
import io.sampo.cluster.backup.schedule.BackupScheduler;
import io.sampo.cluster.backup.schedule.LastBackupMonitor;
import io.sampo.cluster.backup.snapshot.ListenerCatchUp;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner;
import io.sampo.cluster.backup.snapshot.ShardCapture;
import io.sampo.cluster.backup.snapshot.SnapshotCreator;
import io.sampo.cluster.backup.snapshot.SnapshotSelector;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.cluster.data.custody.Custody;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicaPointCopier;
import io.sampo.shard.replication.WalCatchUp;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.transfer.files.LocalReplicaFileStore;
import io.sampo.transfer.files.RemoteFileDownloader;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the backup feature on its {@link BackupFoundation}, each part on the earlier ones: this
 * peer's backups, archives, restores, and then the APIs of backups and snapshots.
 */
public final class BackupAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAssembly.class);

  /**
   * What the feature needs of the data plane.
   *
   * @param restores what the steps of restores need
   * @param files access to the files of local replicas
   * @param others access to the files of other peers; empty on a single node
   * @param counts metrics for running and finished snapshots
   * @param shortTasks the executor for short tasks such as listing
   * @param fileTasks uploads and downloads shards; separate from the long tasks, which wait for it
   * @param longTasks the executor for long tasks that copy whole snapshots
   */
  public record Dependencies(
      RestoreService.Dependencies restores,
      LocalReplicaFileStore files,
      Custody custody,
      Optional<RemoteFileDownloader> others,
      ReplicaClient otherReplicas,
      WalCatchUp catchUp,
      ReplicaPointCopier pointCopier,
      OperationFeed feed,
      StampedWriter stamped,
      MemoryBudget memory,
      SnapshotOperationCounters counts,
      ClusterClock clock,
      Supplier<UUID> ids,
      Executor shortTasks,
      Executor fileTasks,
      Executor longTasks) {}

  private final BackupFoundation foundation;
  private final Dependencies dependencies;
  private final RestoreService.Dependencies services;
  private final SoleReplicaFiles replicaFiles;
  private final StagedSnapshots staged;
  private final LocalBackups local;
  private final ArchiveService archives;
  private final RestoreClient restoreClient;
  private final RestoreService restores;
  private final BackupService backups;
  private final SnapshotService snapshots;
  private final StoreCopier copier;

  private BackupAssembly(BackupFoundation foundation, Dependencies dependencies) {
    this.foundation = foundation;
    this.dependencies = dependencies;
    services = dependencies.restores();
    var ids = dependencies.ids();
    replicaFiles =
        new SoleReplicaFiles(
            services.self(),
            services.catalog(),
            dependencies.files(),
            services.incarnations(),
            ids);
    staged =
        new StagedSnapshots(
            foundation.temporary().sibling("restores"),
            services.catalog(),
            replicaFiles,
            dependencies.memory());
    var frozen = dependencies.files().frozen();
    var pinner =
        new ReplicaFilePinner(
            services.self(),
            services.replicas(),
            dependencies.others(),
            peer -> services.members().allows(PeerUse.WORK, peer),
            frozen,
            ids);
    var ofBackups = backupDependencies();
    var captures = newCaptures(pinner);
    local = new LocalBackups(ofBackups, captures);
    copier =
        new StoreCopier(
            foundation.settings().folder().toAbsolutePath().normalize(),
            foundation.temporary(),
            foundation.peers());
    archives = new ArchiveService(archiveContext(local), foundation.archiverClient());
    restoreClient =
        new PeerRestoreClient(
            foundation.peers(), local::find, services.commands(), services.members());
    restores = new RestoreService(services, restoreClient, staged, this::reopen);
    backups = new BackupService(ofBackups, local, archives, restores);
    snapshots =
        new SnapshotService(
            new SnapshotService.Dependencies(
                foundation.settings(),
                services.self(),
                services.catalog(),
                services.members(),
                foundation.store(),
                foundation.temporary(),
                new SnapshotCreator(
                    captures,
                    foundation.temporary(),
                    dependencies.memory(),
                    () -> services.members().bounded(dependencies.clock().instant())),
                pinner,
                staged,
                restores,
                dependencies.counts(),
                dependencies.clock(),
                services.scheduler(),
                dependencies.shortTasks(),
                dependencies.longTasks()),
            backups,
            new CatalogRestoresApi(services.catalog(), services.commands(), services.members()),
            archives);
  }

  private ShardCapture newCaptures(ReplicaFilePinner pinner) {
    var listener =
        new ListenerCatchUp(
            services.self(),
            services.catalog(),
            services.members(),
            dependencies.catchUp(),
            dependencies.otherReplicas(),
            services.scheduler());
    var selector =
        new SnapshotSelector(
            services.self(),
            foundation.settings().config().get(StorageKeys.IS_LISTENER),
            services.catalog(),
            services.replicas(),
            listener,
            services.scheduler());
    return new ShardCapture(services.catalog(), selector, listener, pinner, foundation.peers());
  }

  private LocalBackups.Dependencies backupDependencies() {
    return new LocalBackups.Dependencies(
        services.catalog(),
        services.commands(),
        foundation.peers(),
        new BackupRepository(foundation.store(), foundation.temporary(), dependencies.memory()),
        dependencies.clock(),
        dependencies.ids(),
        dependencies.shortTasks(),
        dependencies.fileTasks(),
        dependencies.longTasks());
  }

  private ArchiveContext archiveContext(LocalBackups bases) {
    return new ArchiveContext(
        services.self(),
        services.catalog(),
        services.commands(),
        services.members(),
        dependencies.feed(),
        dependencies.stamped(),
        foundation.repository(),
        bases,
        foundation.peers(),
        foundation.settings().config().get(StorageKeys.ARCHIVE_INTERVAL),
        dependencies.clock(),
        services.scheduler(),
        dependencies.ids(),
        dependencies.shortTasks());
  }

  private RestoreSource reopen(RestoreEntry.Job job) {
    return switch (job.source()) {
      case RestoreEntry.Source.Backup backup ->
          local.open(job.id(), backup, archives::inspectBases);
      case RestoreEntry.Source.Archive archive -> archives.open(job.id(), archive);
      case RestoreEntry.Source.Fork fork ->
          throw new IllegalArgumentException(fork + " is not read");
      case RestoreEntry.Source.Snapshot() -> staged.reopen(job.id());
    };
  }

  /** Builds the feature, deletes the temporary files of a previous run, and serves its calls. */
  public static BackupAssembly open(BackupFoundation foundation, Dependencies dependencies) {
    var assembly = new BackupAssembly(foundation, dependencies);
    foundation.temporary().deleteLeftovers(dependencies.clock());
    assembly.serve();
    return assembly;
  }

  private void serve() {
    var tasks = dependencies.shortTasks();
    local.serve(replicaFiles, copier);
    foundation.archiveReader().serve(tasks);
    archives.serve(restores, this::vacuum);
    restores.serve(
        foundation.peers().client(),
        new LocalForkReplicas(
            services,
            replicaFiles,
            dependencies.custody(),
            dependencies.otherReplicas(),
            dependencies.pointCopier(),
            tasks));
    backups.serve();
  }

  private CompletionStage<Boolean> vacuum(ReplicaId id) {
    return services
        .replicas()
        .find(id)
        .map(replica -> replica.files().vacuum().thenApply(_ -> true))
        .orElseGet(() -> CompletableFuture.completedStage(false));
  }

  public SnapshotsApi snapshots() {
    return snapshots;
  }

  /** Starts running steps of restores, archiving, and the checks of the store and schedules. */
  public void start(IssueRegistry issues) {
    restores.start();
    if (services.opensShards()) {
      archives.start();
      local.replaceLinks(issues);
    }
    var folder = Optional.of(copier).filter(_ -> foundation.settings().bucket().isEmpty());
    var drainer =
        new StoreDrainer(
            services.catalog(), services.commands(), foundation.peers(), folder, local, archives);
    repeat(Duration.ofSeconds(1), "hand over the backups", drainer::advance);
    var monitor = new LastBackupMonitor(backups.schedules(), local::exists);
    repeat(LastBackupMonitor.INTERVAL, "look for the schedules' backups", () -> check(monitor));
  }

  /** One peer checks for all: the one with the lowest id. */
  private void check(LastBackupMonitor monitor) {
    var lowest = foundation.peers().candidates().stream().min(ReplicaSet.BY_ID);
    if (lowest.equals(Optional.of(services.self()))) {
      monitor.check();
    }
  }

  private void repeat(Duration interval, String action, Runnable work) {
    var scheduler = services.scheduler();
    var task =
        new RepeatedTask(
            scheduler::nanoTime,
            dependencies.shortTasks(),
            interval,
            interval.multipliedBy(2),
            work,
            error -> LOG.warn("Cannot {} now: {}", action, error));
    scheduler.repeat(interval, dependencies.shortTasks(), task::wake);
  }

  /** Creates the job that drives restores. */
  public CollectionJob newRestoreJob() {
    return RestoreJob.supervised(restoreClient);
  }

  /** Creates the runner of the backup schedules. A node has one. */
  public CollectionJob newScheduler() {
    return new BackupScheduler(backups.schedules(), new ScheduledBackups(backups));
  }

  /** Archives what is pending, for a limited time. */
  public CompletionStage<Void> stop() {
    return archives.stop();
  }
}
