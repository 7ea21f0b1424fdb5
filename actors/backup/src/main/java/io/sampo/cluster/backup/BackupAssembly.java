package io.sampo.cluster.backup;

import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.archive.ArchiveContext;
import io.sampo.cluster.backup.archive.ArchiveService;
import io.sampo.cluster.backup.incremental.BackupService;
import io.sampo.cluster.backup.incremental.LocalBackups;
import io.sampo.cluster.backup.incremental.ScheduledBackups;
import io.sampo.cluster.backup.incremental.StoreCopier;
import io.sampo.cluster.backup.restore.PeerRestoreClient;
import io.sampo.cluster.backup.restore.RestoreJob;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.restore.RestoreSource;
import io.sampo.cluster.backup.restore.StagedSnapshots;
import io.sampo.cluster.backup.schedule.BackupScheduler;
import io.sampo.cluster.backup.schedule.LastBackupMonitor;
import io.sampo.cluster.backup.snapshot.ListenerCatchUp;
import io.sampo.cluster.backup.snapshot.ShardCapture;
import io.sampo.cluster.backup.snapshot.SnapshotCreator;
import io.sampo.cluster.backup.snapshot.SnapshotSelector;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.control.catalog.RestoreEntry;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.write.StampedWriter;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the backup feature on its {@link BackupFoundation}, each part on the earlier ones: this
 * peer's backups, archives, restores, and then the APIs of backups and snapshots.
 */
public final class BackupAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(BackupAssembly.class);

  private final BackupFoundation foundation;
  private final BackupContext context;
  private final StagedSnapshots staged;
  private final LocalBackups local;
  private final ArchiveService archives;
  private final RestoreService restores;
  private final BackupService backups;
  private final SnapshotService snapshots;
  private final StoreCopier copier;

  /** Builds the feature, deletes the temporary files of a previous run, and serves its calls. */
  public BackupAssembly(
      BackupFoundation foundation,
      BackupContext context,
      OperationFeed feed,
      StampedWriter stamped,
      SnapshotOperationCounters counts) {
    this.foundation = foundation;
    this.context = context;
    var settings = foundation.settings();
    staged = new StagedSnapshots(context);
    var listener = new ListenerCatchUp(context);
    var selector =
        new SnapshotSelector(context, settings.config().get(StorageKeys.IS_LISTENER), listener);
    var captures = new ShardCapture(context, selector, listener);
    local = new LocalBackups(context, captures);
    copier =
        new StoreCopier(
            settings.folder().toAbsolutePath().normalize(), context.temporary(), context.peers());
    archives = new ArchiveService(archiveContext(feed, stamped), foundation.archiverClient());
    restores = new RestoreService(context, staged, this::reopen);
    backups = new BackupService(context, local, archives.verifier(), restores);
    var creator = new SnapshotCreator(context, captures);
    snapshots =
        new SnapshotService(
            context, settings, creator, staged, restores, counts, backups, archives);
    context.temporary().deleteLeftovers(context.clock());
    local.serve(copier);
    foundation.archiveReader().serve(context.shortTasks());
    archives.serve(restores, this::vacuum);
    restores.serve();
    backups.serve();
  }

  private ArchiveContext archiveContext(OperationFeed feed, StampedWriter stamped) {
    return new ArchiveContext(
        context.self(),
        context.catalog(),
        context.commands(),
        context.members(),
        feed,
        stamped,
        foundation.repository(),
        local,
        context.peers(),
        foundation.settings().config().get(StorageKeys.ARCHIVE_INTERVAL),
        context.clock(),
        context.scheduler(),
        context.ids(),
        context.shortTasks());
  }

  private RestoreSource reopen(RestoreEntry.Job job) {
    return switch (job.source()) {
      case RestoreEntry.Source.Backup backup ->
          local.open(job.id(), backup, archives.verifier()::inspectBases);
      case RestoreEntry.Source.Archive archive -> archives.open(job.id(), archive);
      case RestoreEntry.Source.Fork fork ->
          throw new IllegalArgumentException(fork + " is not read");
      case RestoreEntry.Source.Snapshot() -> staged.reopen(job.id());
    };
  }

  private CompletionStage<Boolean> vacuum(ReplicaId id) {
    return context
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
    if (context.opensShards()) {
      archives.start();
      local.replaceLinks(issues);
    }
    var folder = Optional.of(copier).filter(_ -> foundation.settings().bucket().isEmpty());
    var drainer = new StoreDrainer(context, folder, local, archives);
    repeat(Duration.ofSeconds(1), "hand over the backups", drainer::advance);
    var monitor = new LastBackupMonitor(backups.schedules(), local::exists);
    repeat(LastBackupMonitor.INTERVAL, "look for the schedules' backups", () -> check(monitor));
  }

  /** One peer checks for all: the one with the lowest id. */
  private void check(LastBackupMonitor monitor) {
    var lowest = context.peers().candidates().stream().min(ReplicaSet.BY_ID);
    if (lowest.equals(Optional.of(context.self()))) {
      monitor.check();
    }
  }

  private void repeat(Duration interval, String action, Runnable work) {
    var scheduler = context.scheduler();
    var task =
        new RepeatedTask(
            scheduler::nanoTime,
            context.shortTasks(),
            interval,
            interval.multipliedBy(2),
            work,
            error -> LOG.warn("Cannot {} now: {}", action, error));
    scheduler.repeat(interval, context.shortTasks(), task::wake);
  }

  /** Creates the job that drives restores. */
  public CollectionJob newRestoreJob() {
    return RestoreJob.supervised(new PeerRestoreClient(context, local::find));
  }

  /** Creates the runner of the backup schedules. A node has one. */
  public CollectionJob newScheduler() {
    return new BackupScheduler(
        backups.schedules(), new ScheduledBackups(context, backups, local, context.ids().get()));
  }

  /** Archives what is pending, for a limited time. */
  public CompletionStage<Void> stop() {
    return archives.stop();
  }
}
