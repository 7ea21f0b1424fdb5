package io.sampo.cluster.peer;

import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import io.sampo.cluster.backup.BackupAssembly;
import io.sampo.cluster.backup.SnapshotOperationCounters;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.coordinator.CollectionSupervisor;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.cluster.data.feed.ChangeStream;
import io.sampo.cluster.data.feed.ClusterFeed;
import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.LocalFeed;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.hosting.IncarnationFence;
import io.sampo.cluster.data.hosting.RaftStateFileWriter;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.inference.InferenceSettings;
import io.sampo.cluster.monitoring.diagnostics.NodeHealthProbe;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.cluster.monitoring.telemetry.CollectionLoadTimes;
import io.sampo.cluster.monitoring.telemetry.CollectionTelemetryCollector;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.standby.Site;
import io.sampo.cluster.standby.StandbyService;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.OptimizersConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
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
   * @param peerIds generates the peer id at the first startup
   * @param nanoTime a monotonic clock
   * @param cluster the settings for distributed mode; empty for a standalone node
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
      InstantSource clock,
      Supplier<UUID> uuids,
      LongSupplier peerIds,
      Function<CollectionConfig, byte[]> configJson,
      LongSupplier nanoTime,
      NodeMetrics metrics,
      MemoryBudget memory,
      Optional<DistributedModeSettings> cluster) {

    <T> T get(ConfigKey<T> key) {
      return config.get(key);
    }

    Path storagePath() {
      return config.path(StorageKeys.STORAGE_PATH);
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

  private final SharedNodeDependencies context;
  private final DataPlane data;
  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private final CompletableFuture<Void> serving = new CompletableFuture<>();
  private final CompletableFuture<Void> stopping = new CompletableFuture<>();
  private final CollectionLoadTimes openings;
  private final QuotaAndIssueServices upkeep;
  private final InferenceApi inference;
  private final CollectionAndPointApis apis;
  private final LocalFeed localFeed;
  private final ClusterFeed feed;
  private final ChangeStream changes;
  private final ClusterApi cluster;
  private final CollectionTelemetryCollector telemetry;
  private final BackupAssembly backups;
  private final ShardIncarnations incarnations;
  private final NodeHealthProbe health;

  private LocalNode(
      ActorSystem<?> system, SharedNodeDependencies context, CompletionStage<Void> warm) {
    this.context = context;
    var moving = new ReshardingMergeThrottle(context.settings().nanoTime());
    data = new DataPlane(system, context, DISK, moving);
    var factory = new NodeApiFactory(context, data);
    upkeep = factory.upkeep();
    inference = factory.inference();
    apis = factory.collectionsAndPoints(upkeep, inference);
    localFeed = factory.localFeed(system, apis);
    feed = factory.feed(localFeed, context.backups().archiveReader());
    changes =
        new ChangeStream(context.catalog(), feed, apis.admission(), context.executors().gathers());
    servePeers(moving);
    cluster = factory.cluster(loaded.thenCompose(_ -> warm));
    openings = new CollectionLoadTimes(context.settings().nanoTime());
    var counts = new SnapshotOperationCounters();
    telemetry = factory.telemetry(openings, counts);
    var positions = factory.positions();
    incarnations = factory.incarnations(apis.routes(), positions);
    backups = factory.backups(apis, feed, incarnations, counts);

    health = factory.health(cluster, positions, backups.snapshots());
  }

  /**
   * Starts the node and completes once its metadata is loaded. Shards open afterwards, see {@link
   * #loaded()}. Fails with a {@code StorageException} if the metadata or the WAL is corrupt.
   */
  public static CompletionStage<LocalNode> start(ActorSystem<?> system, Settings settings) {
    return start(system, settings, CompletableFuture.completedStage(null));
  }

  /** Starts a node that reports readiness only after {@code warm} has completed. */
  public static CompletionStage<LocalNode> start(
      ActorSystem<?> system, Settings settings, CompletionStage<Void> warm) {
    DISK.createFolder(settings.storagePath());
    var self = peerId(settings);
    var executors =
        NodeExecutors.start(
            settings.get(StorageKeys.SEARCH_THREADS),
            settings.backgroundThreads(),
            settings.buildThreads());
    settings.metrics().watch(executors, settings.memory());
    var node =
        MetadataBootstrap.start(
            system,
            settings,
            self,
            DISK,
            executors.joins(),
            plane ->
                assemble(
                    system, SharedNodeDependencies.open(settings, self, executors, plane), warm));
    return node.metadataPlane()
        .recovered()
        .thenCompose(_ -> journal(system, node.catalog()))
        .thenApply(
            _ -> {
              node.exportRaftState();
              node.openShards();
              return node;
            });
  }

  /** Builds the node, and starts the supervisors of its jobs. */
  private static LocalNode assemble(
      ActorSystem<?> system, SharedNodeDependencies context, CompletionStage<Void> warm) {
    var node = new LocalNode(system, context, warm);
    context
        .plane()
        .start(
            new CollectionSupervisor.Dependencies(
                context.catalog(),
                node.newJobs(),
                context.settings().nanoTime(),
                CollectionSupervisor.IDLE_TIMEOUT));
    return node;
  }

  /** Creates the jobs of the collection supervisors, in the order in which they are advanced. */
  private List<CollectionJob> newJobs() {
    var jobs = new ArrayList<>(context.plane().newPlacementJobs());
    jobs.add(backups.newRestoreJob().after(serving));
    jobs.add(backups.newScheduler().after(serving));
    return List.copyOf(jobs);
  }

  private void servePeers(ReshardingMergeThrottle moving) {
    var executors = context.executors();
    context
        .plane()
        .serve(
            data.registry(),
            data.replication(),
            data.files(),
            apis.updates(),
            localFeed,
            upkeep.issues(),
            new PeerRequestHandlers.Threads(
                executors.reads(),
                executors.management(),
                executors.gathers(),
                moving.watching(executors.moves())));
  }

  private void exportRaftState() {
    var file = context.settings().storagePath().resolve("raft_state.json");
    var plane = context.plane();
    new RaftStateFileWriter(
            DISK,
            file,
            context.self(),
            plane.group(),
            plane.metadata(),
            SystemScheduler.INSTANCE,
            executors().chores())
        .follow();
  }

  private void openShards() {
    var catalog = context.catalog();
    openings.know(catalog.state());
    catalog.listenToCollections(openings::know);
    data.registry().onOpened(openings::opened);
    IncarnationFence.start(catalog, data.registry(), context.self());
    data.openShards(loaded);
    loaded.whenComplete(
        (_, _) -> {
          backups.start();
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

  /** The stored Raft state, with this peer's previous URI (empty if it was standalone). */
  public record StoredRaftState(Optional<String> uri) {}

  /**
   * Reads the Raft state from a storage folder that no node is using. Returns empty if the folder
   * has no Raft state.
   */
  public static Optional<StoredRaftState> held(Path storagePath) {
    return MetadataBootstrap.held(storagePath);
  }

  /** Completes when every shard is serving or has failed to open. */
  public CompletionStage<Void> loaded() {
    return loaded.minimalCompletionStage();
  }

  CatalogState catalog() {
    return context.catalog().state();
  }

  /** Shows {@code guard} each change of collections before this peer knows it. For tests. */
  void guardCatalog(Consumer<CatalogState> guard) {
    context.catalog().guardCollections(guard);
  }

  /** Creates a change stream that reads old operations from another archive. For tests. */
  ChangesApi changesFrom(FeedArchive archive) {
    var other = new NodeApiFactory(context, data).feed(localFeed, archive);
    return new ChangeStream(context.catalog(), other, apis.admission(), executors().gathers());
  }

  PeerClient calls() {
    return context.calls();
  }

  MetadataServices metadataPlane() {
    return context.plane();
  }

  DataPlane dataPlane() {
    return data;
  }

  NodeExecutors executors() {
    return context.executors();
  }

  public PeerId self() {
    return context.self();
  }

  public CollectionsApi collections() {
    return apis.collections();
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

  public JitWarmupDataSource warmup() {
    return new JitWarmupDataSource(context, data.registry(), apis.internalPoints());
  }

  public SnapshotsApi snapshots() {
    return backups.snapshots();
  }

  public ReplicaPromotionApi promotions() {
    return incarnations;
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

  public NodeHealthProbe health() {
    return health;
  }

  /** Starts serving diagnostic queries to other peers, and returns all that clients can call. */
  public NodeApi startApi(
      AuditLog audit,
      RuntimeLoggingConfigurator logging,
      ClusterOverviewApi overview,
      StandbyApi standby,
      TelemetryApi nodeTelemetry) {
    return new NodeApi(
        collections(),
        points(),
        changes,
        inference,
        cluster,
        incarnations,
        backups.snapshots(),
        upkeep,
        new NodeApiFactory(context, data).diagnostics(audit, logging),
        overview,
        standby,
        nodeTelemetry);
  }

  /**
   * Starts the cluster overview service, which records cluster events and answers other peers'
   * requests for statistics. Returns its client-facing API.
   */
  public ClusterOverviewApi startOverview(
      RequestHistory requests, Supplier<PeerResources> resources) {
    return new NodeApiFactory(context, data).overview(apis, cluster, requests, resources);
  }

  /** Starts following a remote whenever the cluster is a standby, and returns the API for that. */
  public StandbyService startStandby(Map<String, Remote> remotes) {
    var plane = context.plane();
    var settings = context.settings();
    var service =
        new StandbyService(
            new Site(
                self(),
                context.catalog(),
                context.commands(),
                plane.peers(),
                () -> plane.group().view().leader().map(MemberId::peer),
                apis.routes(),
                apis.collections(),
                apis.stamped(),
                feed,
                data.replication().verifier(),
                context.calls(),
                settings.clock(),
                SystemScheduler.INSTANCE,
                settings.uuids(),
                executors().gathers()),
            remotes);
    stopping.thenRun(service::stop);
    loaded.whenComplete((_, _) -> service.start());
    return service;
  }

  /**
   * Hands Raft leadership and the Pekko cluster singletons over to other peers. Call it before
   * closing the client ports, to avoid a failover delay.
   */
  public CompletionStage<Void> handOver() {
    changes.stopWaiting();
    return context.plane().handOver();
  }

  /** Flushes and closes all shards. Call it before terminating the actor system. */
  public CompletionStage<Void> stop() {
    stopping.complete(null);
    return backups
        .stop()
        .thenCompose(_ -> data.stop())
        .thenCompose(_ -> context.plane().stop())
        .thenRun(executors()::stop);
  }

  private static PeerId peerId(Settings settings) {
    var file = settings.storagePath().resolve("peer_id");
    if (DISK.exists(file)) {
      var text = new String(DISK.read(file), StandardCharsets.UTF_8).strip();
      try {
        return new PeerId(Long.parseLong(text));
      } catch (NumberFormatException e) {
        throw new StorageException(
            new StorageFailure.Corrupt(file, 0, "it holds no peer id but " + text), e);
      }
    }
    long fresh = settings.peerIds().getAsLong();
    DISK.replace(file, (fresh + "\n").getBytes(StandardCharsets.UTF_8));
    return new PeerId(fresh);
  }
}
