package io.sampo.cluster.peer;

import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.archive.RunningArchivers;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogReplicaMetadataView;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.cluster.data.custody.CopyRecords;
import io.sampo.cluster.data.custody.Custody;
import io.sampo.cluster.data.custody.LocalWalOwner;
import io.sampo.cluster.data.custody.RetentionWindow;
import io.sampo.cluster.data.feed.HistoryRetention;
import io.sampo.cluster.data.hosting.CatalogSchemas;
import io.sampo.cluster.data.hosting.CollectionFolderMigration;
import io.sampo.cluster.data.hosting.CollectionInfoFileWriter;
import io.sampo.cluster.data.hosting.DefaultLocalReplicaFileStore;
import io.sampo.cluster.data.hosting.InSyncReplicaProbe;
import io.sampo.cluster.data.hosting.IncarnationFence;
import io.sampo.cluster.data.hosting.LocalShardEngineFactory;
import io.sampo.cluster.data.hosting.PeerLinkLenders;
import io.sampo.cluster.data.hosting.PekkoWalTruncator;
import io.sampo.cluster.data.hosting.ReplicaStateReporter;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.hosting.TemporaryShardEngineFactory;
import io.sampo.cluster.data.hosting.WalOperationReader;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.recall.RecallSampler;
import io.sampo.cluster.data.salvage.ReplicaCopies;
import io.sampo.cluster.data.salvage.SalvageContext;
import io.sampo.cluster.data.salvage.SalvageService;
import io.sampo.cluster.data.upkeep.DamagedFiles;
import io.sampo.cluster.data.upkeep.DeletedDataEraser;
import io.sampo.cluster.data.upkeep.RepairedVectors;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.actor.ReadPolicy;
import io.sampo.shard.actor.ReplicaSettings;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.shard.replication.ExpiredPointDeleter;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.shard.replication.ReplicaSetReplicator;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.shard.replication.ReplicationComponents;
import io.sampo.shard.replication.TombstoneSweeper;
import io.sampo.storage.engine.Scrubber;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.journal.JournalExtension;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.segment.EngineSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires together a node's replicas: their storage engines, their actors and replication. */
final class DataPlane {
  private static final Logger LOG = LoggerFactory.getLogger(DataPlane.class);

  /** A shard is flushed after this many logged bytes, which bounds WAL replay at restart. */
  private static final long FLUSH_AFTER_BYTES = 128L << 20;

  private static final long DEFAULT_FLUSH_INTERVAL_SECONDS = 5;

  /** The soak test switches fencing off to show that its checker notices. */
  private static final boolean FENCING = !"false".equals(System.getProperty("sampo.fencing"));

  private final LocalNodeSettings settings;
  private final PeerId self;
  private final NodeExecutors executors;
  private final MetadataServices services;
  private final Catalog catalog;
  private final HistoryRetention retention;
  private final CatalogSchemas schemas;
  final ReplicaRegistry registry;
  private final ShardFolders folders;
  private final CollectionInfoFileWriter copies;
  private final ReplicaClient client;
  final InSyncReplicaProbe probe;
  final Custody custody;
  private final RetentionWindow window;
  final ReplicationComponents replication;
  final ActorRef<LocalReplicaManager.Command> host;
  final DefaultLocalReplicaFileStore files;
  final Scrubber scrubber;
  private final SalvageContext salvage;

  final RepairedVectors repairs;
  final DamagedFiles damagedFiles;
  final ExpiredPointDeleter expiredPoints;
  final DeletedDataEraser eraser;
  final RecallSampler recall;

  /** The executor that reads and writes the points that resharding moves. */
  final Executor moves;

  private final ClusterClock clock;

  /** Starts the actor that hosts replicas. No shard is opened before {@link #openShards}. */
  DataPlane(
      ActorSystem<?> system,
      LocalNodeSettings settings,
      PeerId self,
      NodeExecutors executors,
      MetadataServices services,
      RunningArchivers archivers,
      ClusterClock clock,
      IntSupplier safeDiskPercent,
      PeerClient calls,
      Disk disk) {
    this.clock = clock;
    this.settings = settings;
    this.self = self;
    this.executors = executors;
    this.services = services;
    catalog = services.metadata().catalog();
    retention =
        new HistoryRetention(catalog::state, archivers::unarchivedSince, clock, settings.clock());
    schemas =
        new CatalogSchemas(catalog, () -> services.peers().isUpToDate(), settings.scheduler());
    registry = new ReplicaRegistry(settings.scheduler(), settings.memory(), schemas);
    IncarnationFence.start(catalog, registry, self);
    settings.metrics().watch(registry);
    folders = new ShardFolders(settings.storagePath());
    CollectionFolderMigration.run(folders, catalog.state());
    damagedFiles = new DamagedFiles(settings.clock());
    JournalExtension.install(
        system,
        retention::sinceMillis,
        services.health().watching(settings.metrics().journal),
        new LocalWalOwner(disk, folders, catalog::state, registry, damagedFiles::add));
    copies =
        new CollectionInfoFileWriter(
            disk,
            folders,
            self,
            settings.configJson(),
            catalog::state,
            executors.chores(),
            settings.scheduler());
    client = services.client(self, executors.gathers());
    probe = new InSyncReplicaProbe(catalog::state, registry, client, services.peers(), self);
    FreeDiskSpaceProvider space = settings.diskBudget()::claim;
    var contents = new ReplicaCopies(disk, folders, system);
    window = newRetentionWindow(safeDiskPercent);
    custody =
        new Custody(
            new Custody.Dependencies(
                system,
                folders,
                new CopyRecords(disk, folders, catalog::state, damagedFiles::add),
                contents,
                copies,
                new PekkoWalTruncator(system),
                space,
                damagedFiles::add,
                catalog,
                services.lineage(),
                this::hasCurrentCatalog,
                services.commands(),
                probe,
                calls,
                window,
                settings.optimizers(),
                this::tellHost,
                settings.scheduler(),
                executors.chores(),
                executors.restores()));
    var committed = new CatalogReplicaMetadataView(catalog);
    var sets = new ReplicaSetTracker(committed, self, FENCING);
    replication = newReplication(sets);
    expiredPoints = newExpiredPointDeleter();
    eraser =
        new DeletedDataEraser(
            settings.get(StorageKeys.ERASURE_LIMIT),
            new DeletedDataEraser.Dependencies(
                disk,
                folders,
                catalog::state,
                registry,
                settings.clock(),
                JournalExtension.get(system)::expireHistory));
    recall =
        new RecallSampler(
            new RecallSampler.Dependencies(
                catalog::state,
                id -> registry.find(id).map(ReplicaHandle::reads),
                settings.memory(),
                executors.recall(),
                settings.nanoTime(),
                settings.config()));
    catalog.listenToCollections(recall::follow);
    repairs = new RepairedVectors(settings.clock());
    scrubber =
        Scrubber.start(
            disk,
            settings.storagePath(),
            settings.get(StorageKeys.SCRUB_BYTES_PER_SECOND),
            settings.clock(),
            settings.nanoTime());
    scrubber.add(settings.storagePath().resolve("journal"), JournalExtension.get(system)::scrub);
    var moving = new ReshardingMergeThrottle(settings.nanoTime());
    moves = moving.watching(executors.moves());
    salvage = newSalvageContext(calls, contents);
    var idle =
        new IdleTimeIndexingExecutor(
            executors.background(), executors.spare(), settings.nanoTime());
    var setup =
        new LocalReplicaManager.Setup(
            engines(idle, moving, safeDiskPercent, calls),
            custody.folders(),
            registry,
            replicaSettings(system, sets, space),
            readPolicy(sets),
            settings.get(StorageKeys.RECOVERY_MODE),
            executors.opens(),
            id -> executors.opens().of(id.collection(), tenantOf(id)),
            idle.watching(executors.smallApplies()),
            id -> idle.watching(executors.applies().of(id.collection(), tenantOf(id))),
            id -> idle.watching(executors.applies().of(id.collection(), ownTenantOf(id))),
            settings.residency(),
            settings.memory().spiller()::exceedsLowWatermark);
    host = system.systemActorOf(LocalReplicaManager.create(setup), "replica-host", Props.empty());
    files =
        new DefaultLocalReplicaFileStore(
            folders.frozen(), catalog, folders, self, space, host::tell);
    contents.discard(folders.frozen());
  }

  private void tellHost(LocalReplicaManager.Command command) {
    host.tell(command);
  }

  private RetentionWindow newRetentionWindow(IntSupplier safeDiskPercent) {
    var budget = settings.diskBudget();
    return new RetentionWindow(
        self,
        settings.get(ClusterKeys.RECOVERY_RETENTION),
        settings.nanoTime(),
        () ->
            budget.level() == DiskBudget.Level.OK
                && budget.totalBytes() - budget.freeBytes()
                    <= budget.totalBytes() / 100 * safeDiskPercent.getAsInt(),
        catalog::state,
        this::hasCurrentCatalog);
  }

  /** The shards of one shard key share their turns. */
  private Tenant tenantOf(ReplicaId id) {
    return catalog
        .state()
        .collection(id.collection())
        .flatMap(entry -> entry.keyOf(id.shard()))
        .map(key -> new Tenant(key.hashCode(), 0))
        .orElse(Tenant.NONE);
  }

  /** Returns one shard's own part of the turns of its shard key. */
  private Tenant ownTenantOf(ReplicaId id) {
    return new Tenant(tenantOf(id).keys(), id.shard().value() + 1L);
  }

  private ReplicationComponents newReplication(ReplicaSetTracker sets) {
    return ReplicationComponents.of(
        sets,
        new ReplicationComponents.Dependencies(
            services.commands()::declareDead,
            services.commands()::claimLeadership,
            services.peers(),
            registry,
            client,
            settings.metrics()::foundDifference,
            settings.scheduler(),
            executors.gathers()));
  }

  private SalvageContext newSalvageContext(PeerClient calls, ReplicaCopies contents) {
    return new SalvageContext(
        catalog::state,
        this::hasCurrentCatalog,
        calls,
        registry,
        custody.salvageFiles(),
        contents,
        scratchEngines(),
        settings.diskBudget()::claim,
        settings.scheduler(),
        executors.restores());
  }

  /** Returns the factory for shards that a restore reads or a salvage writes. */
  TemporaryShardEngineFactory scratchEngines() {
    return new TemporaryShardEngineFactory(
        executors.reads(), settings.clock(), settings.memory(), settings.uuids(), repairs::add);
  }

  /** Starts serving salvages, and in a cluster also repairing shards by itself. Called once. */
  SalvageApi startSalvages() {
    var service = new SalvageService(salvage, host::tell);
    if (settings.cluster().isPresent() && settings.get(StorageKeys.RECOVERY_MODE).isEmpty()) {
      service.startRepairs();
    }
    return service;
  }

  private ExpiredPointDeleter newExpiredPointDeleter() {
    return new ExpiredPointDeleter(
        replication,
        new ExpiredPointDeleter.Dependencies(
            registry,
            services.peers(),
            this::now,
            settings.metrics()::deletedExpired,
            settings.scheduler(),
            executors.chores()));
  }

  /** Returns this peer's time, or the median of all peers if that is far from it. */
  private Instant now() {
    return services.peers().bounded(settings.clock().instant());
  }

  private LocalShardEngineFactory engines(
      IdleTimeIndexingExecutor idle,
      ReshardingMergeThrottle moving,
      IntSupplier safeDiskPercent,
      PeerClient calls) {
    var budget = settings.diskBudget();
    return new LocalShardEngineFactory(
        new EngineSettings(
            LocalDisk.INSTANCE,
            idle.watching(executors.reads()),
            settings.get(StorageKeys.SEARCH_THREADS),
            executors.flushes(),
            executors.background(),
            settings.buildThreads() > settings.backgroundThreads() ? idle : executors.background(),
            settings.buildThreads(),
            EngineSettings.DEFAULT_VECTOR_CHUNK_BYTES,
            EngineSettings.DEFAULT_SEAL_BYTES,
            settings.clock(),
            moving::pausesMerges,
            settings.memory(),
            PageCache.of(
                settings::pageCacheBytes,
                (held, grows) -> budget.copyRoom(held, grows, safeDiskPercent.getAsInt())),
            settings.uuids(),
            damagedFiles::add),
        scrubber,
        repairs::add,
        new PeerLinkLenders(
            catalog::state, services.peers(), registry, calls, executors.management()));
  }

  private ReplicaSettings replicaSettings(
      ActorSystem<?> system, ReplicaSetTracker sets, FreeDiskSpaceProvider space) {
    var optimizers = settings.optimizers().over(settings.defaults().optimizers());
    long flushSeconds =
        Objects.requireNonNullElse(optimizers.flushIntervalSec(), DEFAULT_FLUSH_INTERVAL_SECONDS);
    return new ReplicaSettings(
        Duration.ofSeconds(Math.max(1, flushSeconds)),
        FLUSH_AFTER_BYTES,
        space,
        new PekkoWalTruncator(system),
        new WalOperationReader(system),
        new ReplicaSetReplicator(sets, client),
        replication.tombstones().ignoringSteps(clock),
        self,
        this::now);
  }

  /** A replica that has others serves no reads after a pause of this process: it may be stale. */
  private ReadPolicy readPolicy(ReplicaSetTracker sets) {
    return new ReadPolicy(
        id -> services.isAwake() || !sets.hasOthers(id),
        id -> sets.of(id).settings().expiry().map(expiry -> ExpiryCutoff.of(expiry, now())),
        recall::wrap);
  }

  /**
   * Opens the replicas that the catalog assigns to this peer. From then on, opens and removes
   * replicas as the catalog changes.
   *
   * @param loaded completed when each of these replicas is serving or has failed to open
   */
  void openShards(CompletableFuture<Void> loaded, ShardIncarnations incarnations) {
    retention.markComplete();
    var reporter =
        new ReplicaStateReporter(
            catalog,
            services.commands(),
            host,
            self,
            settings.get(StorageKeys.IS_LISTENER),
            settings.get(StorageKeys.RECOVERY_MODE).isEmpty(),
            registry,
            settings.scheduler(),
            executors.joins());
    schemas
        .startComparingAll()
        .thenRun(() -> host.tell(new LocalReplicaManager.Command.Reconcile()));
    replication.start();
    registry.onClosed(replication.sets()::evict); // after the listeners that fill this cache
    expiredPoints.start(executors.gathers());
    custody.start(incarnations, loaded);
    var _ = loaded.thenRun(this::startSweeping);
    catalog.listenToCollections(_ -> copies.refresh());
    catalog.listenToCollections(_ -> reporter.reportAll());
    registry.onOpened(_ -> reporter.reportAll());

    copies.refresh();
    reporter.reportAll();
  }

  /** Removes tombstones and deleted data, also from replicas that are no longer written. */
  private void startSweeping() {
    var pause =
        Collections.min(
            List.of(
                TombstoneSweeper.PERIOD, settings.get(StorageKeys.ERASURE_LIMIT).dividedBy(32)));
    var erasure =
        new RepeatedTask(
            settings.nanoTime(),
            executors.gathers(),
            Duration.ZERO,
            TombstoneSweeper.PERIOD,
            eraser::runRound,
            error -> LOG.warn("Cannot erase deleted data now, and will retry: {}", error));
    erasure.startIfDue();
    settings
        .scheduler()
        .repeat(
            pause,
            executors.gathers(),
            () -> {
              replication.sweeper().sweep();
              erasure.startIfDue();
            });
  }

  /** Returns the test whether the disk can afford files that no replica needs. */
  BooleanSupplier hasRoom() {
    return window.hasRoom();
  }

  private boolean hasCurrentCatalog() {
    var peers = services.peers();
    return peers.isUpToDate()
        && peers.health(self).metadata() == PeerHealth.Metadata.CURRENT
        && !peers.isRemoved();
  }

  /** Flushes and closes all shards. */
  CompletionStage<Void> stop() {
    scrubber.close();
    schemas.close();
    var stopped = new CompletableFuture<Void>();
    host.tell(new LocalReplicaManager.Command.Stop(stopped));
    return stopped;
  }
}
