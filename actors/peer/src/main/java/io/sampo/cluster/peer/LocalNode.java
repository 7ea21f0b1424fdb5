package io.sampo.cluster.peer;

import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.backup.BackupAssembly;
import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.backup.SnapshotOperationCounters;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.backup.archive.ArchiveCatalog;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.start.StoredVolume;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.data.feed.CatalogBarrier;
import io.sampo.cluster.data.feed.ChangeStream;
import io.sampo.cluster.data.feed.ClusterFeed;
import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.FeedPeers;
import io.sampo.cluster.data.feed.LocalFeed;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.hosting.RaftStateFileWriter;
import io.sampo.cluster.data.hosting.WalOperationReader;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.upkeep.CatalogQuotaStore;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.KeptFiles;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.upkeep.PeerQuotaChecker;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.inference.InferenceService;
import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.monitoring.diagnostics.AuditSearch;
import io.sampo.cluster.monitoring.diagnostics.MemoryReporter;
import io.sampo.cluster.monitoring.diagnostics.NodeDiagnostics;
import io.sampo.cluster.monitoring.diagnostics.NodeHealthProbe;
import io.sampo.cluster.monitoring.findings.FindingMonitor;
import io.sampo.cluster.monitoring.overview.ClusterEventLog;
import io.sampo.cluster.monitoring.overview.ClusterOverviewService;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.cluster.monitoring.telemetry.CollectionLoadTimes;
import io.sampo.cluster.monitoring.telemetry.CollectionTelemetryCollector;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.standby.Site;
import io.sampo.cluster.standby.StandbyService;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.CertificateTerm;
import io.sampo.runtime.ClockHistory;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.Scheduler;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Assembles one node from its metadata services and its local replicas, in standalone or
 * distributed mode. Started once per process and storage folder.
 */
public final class LocalNode {

  /**
   * What a node starts with: its settings, and what it needs from its process.
   *
   * @param config the settings that are read by key; no other process may use their storage folder
   * @param optimizers overrides of every collection's optimizer settings
   * @param residency when replicas close
   * @param usage measures this machine's resource usage
   * @param freeForFiles measures the bytes that the page cache may take
   * @param clusterClock adds a monotonic time to the cluster's time and its stored history
   * @param peerIds generates the peer id at the first startup
   * @param scheduler runs all delayed tasks, and is the monotonic clock
   * @param remotes the clients of other clusters, by name
   * @param cluster the settings for distributed mode; empty for a standalone node
   * @param surveyNetwork lets a member that starts standalone ask whether its cluster runs
   * @param metrics the node's instruments
   * @param memory the budget that requests, unapplied writes and indexes reserve from
   * @param configJson serializes a collection's configuration as the REST API does
   */
  public record Settings(
      NodeConfig config,
      SnapshotSettings snapshots,
      InferenceSettings inference,
      CollectionDefaults defaults,
      OptimizersConfig optimizers,
      ResidencySettings residency,
      Supplier<ResourceUsage> usage,
      LongSupplier freeForFiles,
      InstantSource clock,
      BiFunction<InstantSource, ClockHistory, ClusterClock> clusterClock,
      Supplier<UUID> uuids,
      LongSupplier peerIds,
      Function<CollectionConfig, byte[]> configJson,
      Scheduler scheduler,
      NodeMetrics metrics,
      MemoryBudget memory,
      Map<String, Remote> remotes,
      Optional<DistributedModeSettings> cluster,
      Supplier<NetworkSettings> surveyNetwork) {

    <T> T get(ConfigKey<T> key) {
      return config.get(key);
    }

    LongSupplier nanoTime() {
      return scheduler::nanoTime;
    }

    Path storagePath() {
      return config.path(StorageKeys.STORAGE_PATH);
    }

    /** Returns the node's disk budget. Keep it: the lookup may read the disk. */
    DiskBudget diskBudget() {
      return DiskBudget.open(storagePath());
    }

    long pageCacheBytes() {
      return get(StorageKeys.PAGE_CACHE_BYTES).orElseGet(freeForFiles::getAsLong);
    }

    long maxCollections() {
      return get(StorageKeys.MAX_COLLECTIONS).orElse(Long.MAX_VALUE);
    }

    /** Returns the threads that seal, merge and vacuum: by default half the CPUs. */
    int backgroundThreads() {
      int budget = get(StorageKeys.OPTIMIZER_CPU_BUDGET);
      int processors = Runtime.getRuntime().availableProcessors();
      return budget > 0 ? budget : Math.max(1, budget == 0 ? processors / 2 : processors + budget);
    }

    /** Returns the threads that build a graph while the node is idle: by default one per CPU. */
    int buildThreads() {
      return get(StorageKeys.OPTIMIZER_CPU_BUDGET) == 0
          ? Runtime.getRuntime().availableProcessors()
          : backgroundThreads();
    }

    ShardTransferSettings transfers() {
      return new ShardTransferSettings(
          get(StorageKeys.MAX_INCOMING_TRANSFERS).orElse(null),
          get(StorageKeys.MAX_OUTGOING_TRANSFERS).orElse(null),
          get(StorageKeys.TRANSFER_METHOD).orElse(null));
    }
  }

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final Settings settings;
  private final DiskBudget diskBudget;
  private final PeerId self;
  private final NodeExecutors executors;
  private final MetadataServices services;
  private final Catalog catalog;
  private final PeerClient calls;
  private final ClockFile clockFile;
  private final ClusterClock clock;

  /** The metadata client for whatever changes collections, which archives must follow. */
  private final MetadataCommandClient commands;

  private final DataPlane data;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private final CompletableFuture<Void> serving = new CompletableFuture<>();
  private final CollectionLoadTimes openings;
  private final FindingMonitor findings;
  private final QuotaAndIssueServices upkeep;
  private final InferenceApi inference;
  private final CollectionAndPointApis apis;
  private final LocalFeed localFeed;
  private final ClusterFeed feed;
  private final ChangeStream changes;
  private final ClusterApi cluster;
  private final CollectionTelemetryCollector telemetry;
  private final BackupAssembly backups;
  private final ReplicaLagTracker positions;
  private final ShardIncarnations incarnations;
  private final SalvageApi salvages;
  private final NodeHealthProbe health;
  private final StandbyService standby;

  /** Constructs the services from the bottom up. Each gets only services that exist already. */
  private LocalNode(
      ActorSystem<?> system,
      Settings settings,
      PeerId self,
      NodeExecutors executors,
      MetadataServices services) {
    this.settings = settings;
    diskBudget = settings.diskBudget();
    this.self = self;
    this.executors = executors;
    this.services = services;
    catalog = services.metadata().catalog();
    calls = services.newPeerClient(self, executors.gathers());
    clockFile = new ClockFile(DISK, settings.storagePath());
    clock =
        settings
            .clusterClock()
            .apply(() -> services.peers().bounded(settings.clock().instant()), clockFile.read());
    var foundation =
        BackupFoundation.open(
            settings.snapshots(),
            new ArchiveCatalog(catalog, services.peers(), clock),
            services.commands(),
            new PeerTasks(calls, services.peers(), settings.scheduler()),
            settings.memory(),
            settings.uuids(),
            executors.gathers());
    commands = foundation.commands();
    var quotas = newQuotas();
    data =
        new DataPlane(
            system,
            settings,
            self,
            executors,
            services,
            foundation.archivers(),
            clock,
            quotas::safeDiskPercent,
            calls,
            DISK);
    findings = newFindings();
    upkeep = newUpkeep(quotas);
    inference = newInference();
    apis =
        CollectionAndPointApis.of(
            settings, self, executors, services, commands, data, upkeep, inference);
    localFeed =
        new LocalFeed(
            catalog,
            data.registry(),
            new WalOperationReader(system),
            apis.updates()::awaitCommitted,
            settings.scheduler(),
            executors.gathers());
    feed = newFeed(foundation.archiveReader());
    changes = new ChangeStream(catalog, feed, apis.admission(), executors.gathers());
    var report =
        new CollectionClusterInfoProvider(
            catalog, data.registry(), self, executors.management(), executors.reads());
    cluster = services.operations(report, data.registry(), loaded);
    openings = new CollectionLoadTimes(settings.nanoTime());
    var counts = new SnapshotOperationCounters();
    telemetry =
        new CollectionTelemetryCollector(
            new CollectionTelemetryCollector.Dependencies(
                self,
                catalog,
                data.registry(),
                services.calls(),
                openings,
                counts,
                executors.management()));
    positions =
        new ReplicaLagTracker(
            self,
            catalog::state,
            data.registry(),
            calls,
            () -> services.peers().bounded(settings.clock().instant()),
            executors.management());
    incarnations =
        new ShardIncarnations(self, catalog, commands, apis.routes(), services.peers(), positions);
    salvages = data.startSalvages();
    backups = newBackups(foundation, counts);
    health = newHealth(backups.snapshots());
    standby = newStandby();
  }

  private FindingMonitor newFindings() {
    var monitor =
        new FindingMonitor(
            new FindingMonitor.Dependencies(
                calls,
                () -> services.members(self),
                services::removal,
                services.health()::diskError,
                services.peers()::clockSkews,
                settings.get(ClusterKeys.SILENCE_LIMIT),
                settings.clock(),
                settings.scheduler(),
                executors.gathers()));
    settings
        .cluster()
        .flatMap(setup -> setup.network().security())
        .ifPresent(tls -> monitor.watch(tls::certificates));
    return monitor;
  }

  private NodeQuotaEnforcer newQuotas() {
    return new NodeQuotaEnforcer(
        new QuotaConfig(
            settings.get(StorageKeys.QUOTAS_ENABLED),
            settings.get(StorageKeys.QUOTA_MEMORY_PERCENT).orElse(null),
            settings.get(StorageKeys.QUOTA_DISK_PERCENT).orElse(null),
            settings.get(StorageKeys.QUOTA_MARGIN_PERCENT).orElse(null)),
        new CatalogQuotaStore(catalog, commands),
        settings.usage(),
        settings.nanoTime());
  }

  /** Creates the services that enforce resource quotas and collect reports for the issues API. */
  private QuotaAndIssueServices newUpkeep(NodeQuotaEnforcer quotas) {
    return new QuotaAndIssueServices(
        quotas,
        new PeerQuotaChecker(
            quotas, services.share(quotas, executors.gathers()), settings.nanoTime()),
        new IssueRegistry(
            catalog::state,
            data.registry()::find,
            findings::findings,
            data.recall()::reports,
            data.repairs(),
            data.damagedFiles(),
            new KeptFiles(data.custody()::reports),
            settings.clock(),
            settings.get(ServiceKeys.SLOW_QUERY_TIME)),
        commands);
  }

  private InferenceApi newInference() {
    return new InferenceService(
        settings.inference(),
        new InferenceService.Dependencies(
            executors.gathers(),
            settings.metrics().inference(),
            settings.memory().limitBytes(),
            settings.get(StorageKeys.SEARCH_TIMEOUT),
            settings.scheduler(),
            settings.clock()));
  }

  private ClusterFeed newFeed(FeedArchive archive) {
    return new ClusterFeed(
        catalog,
        new CatalogBarrier(catalog, commands),
        new FeedPeers(
            self, services.peers(), peer -> peer.equals(self) ? localFeed : services.feedOf(peer)),
        archive,
        () -> services.peers().bounded(settings.clock().instant()),
        settings.scheduler(),
        executors.gathers());
  }

  private BackupAssembly newBackups(BackupFoundation foundation, SnapshotOperationCounters counts) {
    return BackupAssembly.open(
        foundation,
        new BackupAssembly.Dependencies(
            new RestoreService.Dependencies(
                self,
                catalog,
                commands,
                services.peers(),
                data.registry(),
                apis.collections(),
                apis.restoration(),
                incarnations,
                data.scratchEngines(),
                settings.get(StorageKeys.RECOVERY_MODE).isEmpty(),
                settings.scheduler(),
                executors.restores()),
            data.files(),
            data.custody(),
            services.files(),
            services.client(self, executors.gathers()),
            data.replication().catchUp(),
            feed,
            apis.stamped(),
            settings.memory(),
            counts,
            clock,
            settings.uuids(),
            executors.gathers(),
            executors.backups(),
            executors.copies()));
  }

  private NodeHealthProbe newHealth(SnapshotsApi snapshots) {
    return new NodeHealthProbe(
        new NodeHealthProbe.Dependencies(
            self,
            catalog,
            data.registry(),
            cluster,
            services.peers(),
            findings::findings,
            positions,
            snapshots.backups().schedules(),
            snapshots.archives(),
            data.recall(),
            executors.management()));
  }

  private StandbyService newStandby() {
    return new StandbyService(
        new Site(
            self,
            catalog,
            commands,
            services.peers(),
            () -> services.group().view().leader().map(MemberId::peer),
            apis.routes(),
            apis.collections(),
            apis.stamped(),
            feed,
            data.replication().verifier(),
            calls,
            clock,
            settings.scheduler(),
            settings.uuids(),
            executors.gathers()),
        settings.remotes());
  }

  /**
   * Starts the node and completes once its metadata is loaded. Shards open afterwards, see {@link
   * #loaded()}. Fails with a {@code StorageException} if the metadata or the WAL is corrupt.
   */
  public static CompletionStage<LocalNode> start(ActorSystem<?> system, Settings settings) {
    DISK.createFolder(settings.storagePath());
    var _ = settings.diskBudget(); // the stores find it by their folders
    var executors =
        NodeExecutors.start(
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
    return node.services
        .recovered()
        .thenCompose(_ -> journal(system, node.catalog()))
        .thenRun(node::exportRaftState)
        .thenRun(node::saveClockHistory)
        .thenRun(node::openShards)
        .thenApply(_ -> node);
  }

  /** Starts serving other peers, then the control plane with the supervisors of the jobs. */
  private LocalNode startAsPeer() {
    services.serve(data, apis.updates(), localFeed, upkeep.issues());
    findings.start();
    services.start(
        new CollectionSupervisor.Dependencies(
            catalog, newJobs(), settings.nanoTime(), CollectionSupervisor.IDLE_TIMEOUT));
    return this;
  }

  /** Creates the jobs of the collection supervisors, in the order in which they are advanced. */
  private List<CollectionJob> newJobs() {
    var jobs = new ArrayList<>(services.newPlacementJobs());
    jobs.add(backups.newRestoreJob().after(serving));
    jobs.add(backups.newScheduler().after(serving));
    return List.copyOf(jobs);
  }

  private void exportRaftState() {
    var file = settings.storagePath().resolve("raft_state.json");
    new RaftStateFileWriter(
            DISK,
            file,
            self,
            services.group(),
            services.metadata(),
            settings.scheduler(),
            executors.chores())
        .follow();
  }

  private void saveClockHistory() {
    clockFile.follow(clock, settings.scheduler(), executors.chores());
  }

  private void openShards() {
    openings.know(catalog.state());
    catalog.listenToCollections(openings::know);
    data.registry().onOpened(openings::opened);
    data.openShards(loaded, incarnations);
    loaded.whenComplete((_, _) -> {
      standby.start();
      backups.start(upkeep.issues());
      apis.deletions().startPurging(executors.chores());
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
    return services.awaitMetadata();
  }

  /**
   * Completes if another process has this peer's place in the cluster. This node then rejects
   * requests for points, and should be stopped. Dependent actions must not block.
   */
  public CompletionStage<?> whenSuperseded() {
    return services.whenSuperseded();
  }

  /**
   * Completes if the cluster goes on with another history of the metadata. This node then rejects
   * requests, and takes the cluster's metadata at its next start.
   */
  public CompletionStage<?> whenForked() {
    return services.whenForked();
  }

  CatalogState catalog() {
    return catalog.state();
  }

  /** Creates a change stream that reads old operations from another archive. For tests. */
  ChangesApi changesFrom(FeedArchive archive) {
    return new ChangeStream(catalog, newFeed(archive), apis.admission(), executors.gathers());
  }

  PeerClient calls() {
    return calls;
  }

  MetadataServices metadataPlane() {
    return services;
  }

  DataPlane dataPlane() {
    return data;
  }

  NodeExecutors executors() {
    return executors;
  }

  public PeerId self() {
    return self;
  }

  public CollectionsApi collections() {
    return apis.collections();
  }

  public DeletionsApi deletions() {
    return apis.deletions();
  }

  public PointsApi points() {
    return apis.points();
  }

  /** Returns the points API for the node's own reads, which bypass strict mode and quotas. */
  public PointsApi internalPoints() {
    return apis.internalPoints();
  }

  public OperationFeed feed() {
    return feed;
  }

  public ChangesApi changes() {
    return changes;
  }

  /** Runs a whole pass of the scrub at full speed. Blocks. */
  public void scrubNow() {
    data.scrubber().scrubAll();
  }

  public JitWarmupDataSource warmup() {
    return new JitWarmupDataSource(self, services, data.registry(), apis);
  }

  public SnapshotsApi snapshots() {
    return backups.snapshots();
  }

  public ReplicaPromotionApi promotions() {
    return incarnations;
  }

  public SalvageApi salvages() {
    return salvages;
  }

  public QuotaAndIssueServices upkeep() {
    return upkeep;
  }

  public ClusterApi cluster() {
    return cluster;
  }

  public CollectionTelemetryCollector telemetry() {
    return telemetry;
  }

  /** Has the node warn before these certificates expire. The source may read files. */
  public void watchCertificates(Supplier<List<CertificateTerm>> source) {
    findings.watch(source);
  }

  public NodeHealthProbe health() {
    return health;
  }

  public StandbyService standby() {
    return standby;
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
        deletions(),
        points(),
        changes,
        inference,
        cluster,
        incarnations,
        salvages,
        backups.snapshots(),
        upkeep,
        startDiagnostics(audit, logging),
        startOverview(requests, resources),
        standby,
        nodeTelemetry);
  }

  private DiagnosticsApi startDiagnostics(AuditLog audit, RuntimeLoggingConfigurator logging) {
    // Memory reports and audit searches can take seconds, so each gets its own thread. They limit
    // their concurrency themselves.
    Executor ownThread = task -> Thread.ofPlatform().daemon().name("sampo-diagnostics").start(task);
    return new NodeDiagnostics(
        new MemoryReporter(catalog, data.registry(), calls, ownThread),
        new AuditSearch(audit, calls, ownThread),
        data.recall(),
        logging);
  }

  private ClusterOverviewApi startOverview(
      RequestHistory requests, Supplier<PeerResources> resources) {
    var events = new ClusterEventLog(catalog.state(), services.peers().known(), settings.clock());
    catalog.listen(state -> events.observe(state, services.peers().known()));
    services.observePeers(peers ->
        events.observe(services.peers().isRemoved() ? events.lastPeersWithout(self) : peers));
    return new ClusterOverviewService(
        new ClusterOverviewService.Dependencies(
            self,
            catalog,
            data.registry(),
            cluster,
            services.peers(),
            services::coordinatorHost,
            services::removal,
            calls,
            events,
            requests,
            resources,
            apis.routes()::readLatencies,
            data.custody()::unusedData,
            upkeep.issues()::damage,
            positions,
            data.replication().tombstones(),
            settings.nanoTime(),
            executors.management()));
  }

  /**
   * Hands Raft leadership and the Pekko cluster singletons over to other peers. Call it before
   * closing the client ports, to avoid a failover delay.
   */
  public CompletionStage<Void> handOver() {
    changes.stopWaiting();
    return services.handOver();
  }

  /** Flushes and closes all shards. Call it before terminating the actor system. */
  public CompletionStage<Void> stop() {
    findings.stop();
    standby.stop();
    return backups
        .stop()
        .thenCompose(_ -> data.stop())
        .thenRun(() -> clockFile.close(clock))
        .thenCompose(_ -> services.stop())
        .thenRun(executors::stop)
        .thenRun(diskBudget::close);
  }
}
