package io.sampo.cluster.peer;

import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.start.StoredVolume;
import io.sampo.cluster.data.hosting.RaftStateFileWriter;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.monitoring.diagnostics.NodeHealthProbe;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.cluster.monitoring.telemetry.CollectionTelemetryCollector;
import io.sampo.cluster.standby.StandbyService;
import io.sampo.runtime.CertificateTerm;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * One running node, in standalone or distributed mode. It starts the services of its {@link
 * NodeAssembly} in order, hands them to the process, and stops them. Started once per process and
 * storage folder.
 */
public final class LocalNode {
  private static final Disk DISK = LocalDisk.INSTANCE;

  private final LocalNodeSettings settings;
  private final DiskBudget diskBudget;
  final NodeAssembly parts;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private final CompletableFuture<Void> serving = new CompletableFuture<>();

  private LocalNode(
      ActorSystem<?> system,
      LocalNodeSettings settings,
      PeerId self,
      NodeExecutors executors,
      MetadataServices services) {
    this.settings = settings;
    diskBudget = settings.diskBudget();
    parts = new NodeAssembly(system, settings, self, executors, services, DISK, loaded);
  }

  /**
   * Starts the node and completes once its metadata is loaded. Shards open afterwards, see {@link
   * #loaded()}. Fails with a {@code StorageException} if the metadata or the WAL is corrupt.
   */
  public static CompletionStage<LocalNode> start(
      ActorSystem<?> system, LocalNodeSettings settings) {
    DISK.createFolder(settings.storagePath());
    var _ = settings.diskBudget(); // the stores find it by their folders
    var executors =
        NodeExecutors.start(
            Runtime.getRuntime().availableProcessors(),
            settings.get(StorageKeys.SEARCH_THREADS),
            settings.backgroundThreads(),
            settings.buildThreads(),
            settings.metrics()::readWaited);
    settings.metrics().watch(executors, settings.memory());
    var node =
        MetadataBootstrap.start(
            system,
            settings,
            DISK,
            executors,
            (self, services) ->
                new LocalNode(system, settings, self, executors, services).startAsPeer());
    return node.parts
        .services
        .recovered()
        .thenCompose(_ -> journal(system, node.catalog()))
        .thenRun(node::exportRaftState)
        .thenRun(node::saveClockHistory)
        .thenRun(node::openShards)
        .thenApply(_ -> node);
  }

  /** Starts serving other peers, then the control plane with the supervisors of the jobs. */
  private LocalNode startAsPeer() {
    parts.services.serve(parts.data, parts.apis.routes(), parts.localFeed, parts.upkeep.issues());
    parts.findings.start();
    parts.services.start(
        new CollectionSupervisor.Dependencies(
            parts.catalog, newJobs(), settings.nanoTime(), CollectionSupervisor.IDLE_TIMEOUT));
    return this;
  }

  /** Creates the jobs of the collection supervisors, in the order in which they are advanced. */
  private List<CollectionJob> newJobs() {
    var jobs = new ArrayList<>(parts.services.newPlacementJobs());
    jobs.add(parts.backups.newRestoreJob().after(serving));
    jobs.add(parts.backups.newScheduler().after(serving));
    return List.copyOf(jobs);
  }

  private void exportRaftState() {
    var file = settings.storagePath().resolve("raft_state.json");
    new RaftStateFileWriter(
            DISK,
            file,
            parts.self,
            parts.services.group(),
            parts.services.metadata(),
            settings.scheduler(),
            parts.executors.chores())
        .follow();
  }

  private void saveClockHistory() {
    parts.clockFile.follow(parts.clock, settings.scheduler(), parts.executors.chores());
  }

  private void openShards() {
    parts.openings.know(parts.catalog.state());
    parts.catalog.listenToCollections(parts.openings::know);
    parts.data.registry.onOpened(parts.openings::opened);
    parts.data.openShards(loaded, parts.incarnations);
    loaded.whenComplete((_, _) -> {
      parts.standby.start();
      parts.backups.start(parts.upkeep.issues());
      parts.apis.deletions().startPurging(parts.executors.chores());
      serving.complete(null);
    });
  }

  /**
   * Opens the node's shared WAL before any shard is opened. A failure here stops the node;
   * otherwise every shard would be reported as damaged.
   */
  private static CompletionStage<Void> journal(ActorSystem<?> system, CatalogState state) {
    return state.collections().isEmpty()
        ? CompletableFuture.completedStage(null)
        : JournalExtension.start(system);
  }

  /**
   * Reads a storage folder that no node is using. Throws a {@code StorageException} if its metadata
   * are corrupt.
   */
  public static StoredVolume readVolume(Path storagePath) {
    return PeerVolume.read(DISK, storagePath);
  }

  /** Returns true if a storage folder that no node is using has metadata, without reading them. */
  public static boolean hasMetadata(Path storagePath) {
    return PeerVolume.hasMetadata(DISK, storagePath);
  }

  /** Completes when every shard is serving or has failed to open. */
  public CompletionStage<Void> loaded() {
    return loaded.minimalCompletionStage();
  }

  /**
   * Completes when this node's metadata can serve a request. Fails with a retryable error unless
   * the node has caught up once, or does so shortly. After a pause it waits briefly for the changes
   * that it has missed, so that no request follows an alias that has moved meanwhile.
   */
  public CompletionStage<?> awaitMetadata() {
    return parts.services.awaitMetadata();
  }

  /**
   * Completes if another process has this peer's place in the cluster. This node then rejects
   * requests for points, and should be stopped. Dependent actions must not block.
   */
  public CompletionStage<?> whenSuperseded() {
    return parts.services.whenSuperseded();
  }

  /**
   * Completes if the cluster goes on with another history of the metadata. This node then rejects
   * requests, and takes the cluster's metadata at its next start.
   */
  public CompletionStage<?> whenForked() {
    return parts.services.whenForked();
  }

  CatalogState catalog() {
    return parts.catalog.state();
  }

  MetadataServices metadataPlane() {
    return parts.services;
  }

  DataPlane dataPlane() {
    return parts.data;
  }

  public PeerId self() {
    return parts.self;
  }

  public CollectionsApi collections() {
    return parts.apis.collections();
  }

  public PointsApi points() {
    return parts.apis.points();
  }

  /** Returns the points API for the node's own reads, which bypass strict mode and quotas. */
  public PointsApi internalPoints() {
    return parts.apis.internalPoints();
  }

  /** Runs a whole pass of the scrub at full speed. Blocks. */
  public void scrubNow() {
    parts.data.scrubber.scrubAll();
  }

  public JitWarmupDataSource warmup() {
    return new JitWarmupDataSource(parts.self, parts.services, parts.data.registry, parts.apis);
  }

  public SnapshotsApi snapshots() {
    return parts.backups.snapshots();
  }

  public QuotaAndIssueServices upkeep() {
    return parts.upkeep;
  }

  public ClusterApi cluster() {
    return parts.cluster;
  }

  public CollectionTelemetryCollector telemetry() {
    return parts.telemetry;
  }

  /** Has the node warn before these certificates expire. The source may read files. */
  public void watchCertificates(Supplier<List<CertificateTerm>> source) {
    parts.findings.watch(source);
  }

  public NodeHealthProbe health() {
    return parts.health;
  }

  public StandbyService standby() {
    return parts.standby;
  }

  /**
   * Returns all that clients can call. It starts the services that report on the process around
   * this node: they record cluster events, and serve other peers' requests for diagnostics.
   */
  public NodeApi startApi(
      AuditLog audit,
      RuntimeLoggingConfigurator logging,
      RequestHistory requests,
      Supplier<PeerResources> resources,
      TelemetryApi nodeTelemetry) {
    return new NodeApi(
        collections(),
        parts.apis.deletions(),
        points(),
        parts.changes,
        parts.inference,
        parts.cluster,
        parts.incarnations,
        parts.salvages,
        parts.backups.snapshots(),
        parts.upkeep,
        parts.startDiagnostics(audit, logging),
        parts.startOverview(requests, resources),
        parts.standby,
        nodeTelemetry);
  }

  /**
   * Hands Raft leadership and the Pekko cluster singletons over to other peers. Call it before
   * closing the client ports, to avoid a failover delay.
   */
  public CompletionStage<Void> handOver() {
    parts.changes.stopWaiting();
    return parts.services.handOver();
  }

  /** Flushes and closes all shards. Call it before terminating the actor system. */
  public CompletionStage<Void> stop() {
    parts.findings.stop();
    parts.standby.stop();
    return parts
        .backups
        .stop()
        .thenCompose(_ -> parts.data.stop())
        .thenRun(() -> parts.clockFile.close(parts.clock))
        .thenCompose(_ -> parts.services.stop())
        .thenRun(parts.executors::stop)
        .thenRun(diskBudget::close);
  }
}
