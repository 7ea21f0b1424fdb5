package io.sampo.cluster.node;

import io.sampo.cluster.catalog.CatalogReplicas;
import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.collection.LocalApis;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.cluster.collection.change.CollectionDefaults;
import io.sampo.cluster.hosting.CopiedShards;
import io.sampo.cluster.hosting.DepartingReplicas;
import io.sampo.cluster.hosting.DesiredReplicas;
import io.sampo.cluster.hosting.FolderMigration;
import io.sampo.cluster.hosting.HostedFiles;
import io.sampo.cluster.hosting.JournalHistory;
import io.sampo.cluster.hosting.JournalTruncation;
import io.sampo.cluster.hosting.LocalEngines;
import io.sampo.cluster.hosting.RaftStateCopy;
import io.sampo.cluster.hosting.ReadableCopies;
import io.sampo.cluster.hosting.ReplicaReporter;
import io.sampo.cluster.hosting.SchemaKeeper;
import io.sampo.cluster.hosting.ShardFolders;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.cluster.membership.CollectionReport;
import io.sampo.cluster.membership.ConsensusHealth;
import io.sampo.cluster.membership.StandaloneCluster;
import io.sampo.cluster.snapshot.LocalSnapshots;
import io.sampo.cluster.snapshot.LostShards;
import io.sampo.cluster.snapshot.SnapshotSettings;
import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.cluster.telemetry.LocalTelemetry;
import io.sampo.cluster.telemetry.OpeningTimes;
import io.sampo.cluster.telemetry.SnapshotCounts;
import io.sampo.cluster.telemetry.TelemetrySource;
import io.sampo.cluster.upkeep.Issues;
import io.sampo.cluster.upkeep.KeptQuotas;
import io.sampo.cluster.upkeep.PeerQuotas;
import io.sampo.cluster.upkeep.Quotas;
import io.sampo.cluster.upkeep.ShardCapacity;
import io.sampo.cluster.upkeep.Upkeep;
import io.sampo.shard.actor.ReplicaHost;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.actor.ReplicaSettings;
import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.port.DiskSpace;
import io.sampo.shard.replication.ReplicaSets;
import io.sampo.shard.replication.Replication;
import io.sampo.shard.replication.SetCopying;
import io.sampo.shard.replication.SetDeletions;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FreeSpace;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.io.WholeFiles;
import io.sampo.storage.journal.ReplicaLog;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.segment.EngineSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;

/**
 * Wires together one node: its metadata plane, standalone or clustered, and all local replicas.
 * Started once per process and storage folder.
 */
public final class LocalNode {

  /**
   * A node's startup settings.
   *
   * @param storagePath a folder that no other process uses
   * @param readThreads threads for reads and searches
   * @param backgroundThreads threads that seal, merge and vacuum segments
   * @param buildThreads threads that build an HNSW graph while the node is idle; at least {@code
   *     backgroundThreads}
   * @param peerIds generates the peer id at the first startup
   * @param nanoTime a monotonic clock
   * @param mode the node's role and operating limits
   * @param cluster the settings for distributed mode; empty for a standalone node
   * @param metrics the node's instruments
   * @param memory the budget that requests, unapplied writes and indexes reserve from
   * @param configJson serializes a collection's configuration as the REST API does
   */
  public record Settings(
      Path storagePath,
      SnapshotSettings snapshots,
      CollectionDefaults defaults,
      long maxCollections,
      Duration searchTimeout,
      int readThreads,
      int backgroundThreads,
      int buildThreads,
      InstantSource clock,
      Supplier<UUID> uuids,
      LongSupplier peerIds,
      Function<CollectionConfig, byte[]> configJson,
      LongSupplier nanoTime,
      NodeMode mode,
      NodeMetrics metrics,
      MemoryBudget memory,
      Optional<ClusterSetup> cluster) {}

  /** Disk space reserved for flushes and the WAL; on a small disk, 1/20 of its size instead. */
  private static final long DISK_RESERVE_BYTES = 32L << 20;

  private static final int SMALLEST_SHARE_OF_DISK = 20;

  /** A shard is flushed after this many logged bytes, which bounds WAL replay at restart. */
  private static final long FLUSH_AFTER_BYTES = 128L << 20;

  private final NodeExecutors executors;
  private final MetadataPlane plane;
  private final ActorRef<ReplicaHost.Command> host;
  private final CompletableFuture<Void> loaded;
  private final LocalApis apis;
  private final ClusterApi cluster;
  private final LocalTelemetry telemetry;
  private final SnapshotsApi snapshots;
  private final Upkeep upkeep;

  private LocalNode(
      NodeExecutors executors,
      MetadataPlane plane,
      ActorRef<ReplicaHost.Command> host,
      CompletableFuture<Void> loaded,
      LocalApis apis,
      ClusterApi cluster,
      LocalTelemetry telemetry,
      SnapshotsApi snapshots,
      Upkeep upkeep) {
    this.executors = executors;
    this.plane = plane;
    this.host = host;
    this.loaded = loaded;
    this.apis = apis;
    this.cluster = cluster;
    this.telemetry = telemetry;
    this.snapshots = snapshots;
    this.upkeep = upkeep;
  }

  /**
   * Starts the node and completes once its metadata is loaded. Shards open afterwards, see {@link
   * #loaded()}. Fails with a {@code StorageException} if the metadata or the WAL is corrupt.
   */
  public static CompletionStage<LocalNode> start(ActorSystem<?> system, Settings settings) {
    Disk disk = LocalDisk.INSTANCE;
    disk.createFolder(settings.storagePath());
    var self = peerId(disk, settings);
    var executors =
        NodeExecutors.start(
            settings.readThreads(), settings.backgroundThreads(), settings.buildThreads());
    var idle = new IdleProcessors(executors.background(), executors.spare(), settings.nanoTime());
    var moving = new MovingPoints(settings.nanoTime());
    settings.metrics().watch(executors, settings.memory());
    ReplicaLog.get(system).listen(settings.metrics().journal());
    var plane = MetadataBoot.start(system, settings, self, disk, executors.joins());
    var catalog = plane.metadata().catalog();
    var truncation = new JournalTruncation(system);
    var registry = new ReplicaRegistry(SystemScheduler.INSTANCE, settings.memory());
    var folders = new ShardFolders(settings.storagePath());
    FolderMigration.run(folders, catalog.state());
    var copies =
        new ReadableCopies(
            disk, folders, self, settings.configJson(), catalog::state, executors.chores());
    var engines =
        new LocalEngines(
            EngineSettings.of(
                    idle.watching(executors.reads()),
                    settings.readThreads(),
                    executors.flushes(),
                    executors.background(),
                    settings.buildThreads() > settings.backgroundThreads()
                        ? idle
                        : executors.background(),
                    settings.buildThreads(),
                    settings.clock(),
                    moving::holdsRewrites)
                .within(settings.memory()),
            copies);
    var client = plane.client(self, executors.gathers());
    var agreed = new CatalogReplicas(catalog);
    var sets = new ReplicaSets(agreed, self);
    var replication =
        Replication.of(
            sets,
            new Replication.Dependencies(
                self,
                agreed,
                plane.gateway()::declareDead,
                plane.peers(),
                registry,
                client,
                settings.nanoTime(),
                settings.metrics()::foundDifference,
                SystemScheduler.INSTANCE,
                executors.gathers()));
    var flushInterval =
        Duration.ofSeconds(
            Math.max(
                1,
                orDefault(
                    settings
                        .mode()
                        .optimizers()
                        .over(settings.defaults().optimizers())
                        .flushIntervalSec())));
    var space = space(settings);
    var host =
        system.systemActorOf(
            ReplicaHost.create(
                new ReplicaHost.Setup(
                    engines,
                    registry,
                    new ReplicaSettings(
                        flushInterval,
                        FLUSH_AFTER_BYTES,
                        space,
                        truncation,
                        new JournalHistory(system),
                        new SetCopying(sets, client),
                        new SetDeletions(sets, plane.peers()),
                        self,
                        () -> plane.peers().bounded(settings.clock().instant())),
                    settings.mode().recoveryMode(),
                    executors.opens(),
                    idle.watching(executors.applies()))),
            "replica-host",
            Props.empty());
    var departing =
        new DepartingReplicas(
            registry, client, plane.peers(), self, SystemScheduler.INSTANCE, executors.chores());
    var desired =
        new DesiredReplicas(
            catalog,
            folders,
            self,
            settings.mode().optimizers(),
            host::tell,
            departing,
            replica -> WholeFiles.isFolder(replica.folder()));
    var reporter =
        new ReplicaReporter(
            catalog,
            plane.gateway(),
            host,
            self,
            settings.mode().listener(),
            settings.mode().recoveryMode().isEmpty(),
            registry,
            executors.joins());
    var care = settings.mode().upkeep();
    var quotas =
        new Quotas(
            care.quotas(),
            new KeptQuotas(catalog, plane.gateway()),
            care.usage(),
            settings.nanoTime());
    var upkeep =
        new Upkeep(
            quotas,
            new PeerQuotas(quotas, plane.share(quotas, executors.gathers()), settings.nanoTime()),
            new Issues(catalog::state, registry::find, settings.clock(), care.slowRead()));
    upkeep.issues().watchClocks(plane.peers()::clockSkews);
    var apis =
        LocalApis.of(
            new LocalApis.Dependencies(
                catalog,
                registry,
                plane.gateway(),
                plane.peers(),
                plane.replicas(),
                replication,
                host,
                settings.defaults(),
                settings.mode().transfers(),
                self,
                settings.uuids(),
                executors.reads(),
                executors.management(),
                executors.gathers(),
                settings.searchTimeout(),
                settings.mode().updatesAtOnce(),
                settings.mode().resharding(),
                settings.nanoTime(),
                upkeep,
                new ShardCapacity(settings.memory()),
                settings.clock()));
    var files =
        new HostedFiles(
            settings.storagePath().resolve("frozen"), catalog, folders, self, space, host::tell);
    disk.delete(files.frozen());
    plane.serve(
        registry,
        replication,
        files,
        apis.updates(),
        upkeep.issues(),
        new PeerServices.Threads(
            executors.reads(),
            executors.management(),
            executors.gathers(),
            moving.watching(executors.moves())));
    var keeper = new SchemaKeeper(catalog, registry, apis.updates(), self, executors.chores());
    var loaded = new CompletableFuture<Void>();
    var report =
        new CollectionReport(catalog, registry, self, executors.management(), executors.reads());
    var cluster =
        plane
            .operations(report, registry, loaded, executors.management())
            .orElseGet(
                () ->
                    new StandaloneCluster(
                        report, loaded, ConsensusHealth.of(plane.group())::isHealthy));
    var openings = new OpeningTimes(settings.nanoTime());
    var counts = new SnapshotCounts();
    var telemetry =
        new LocalTelemetry(
            new LocalTelemetry.Dependencies(
                self, catalog, registry, plane.calls(), openings, counts, executors.management()));
    var snapshots =
        LocalSnapshots.open(
            new LocalSnapshots.Dependencies(
                settings.snapshots(),
                self,
                catalog,
                registry,
                apis.collections(),
                apis.restoration(),
                new LostShards(
                    self,
                    catalog,
                    plane.gateway(),
                    registry,
                    plane.peers(),
                    settings.mode().recoveryMode().isEmpty()),
                files,
                plane.files(),
                new CopiedShards(executors.reads(), settings.clock(), settings.memory()),
                counts,
                settings.clock(),
                settings.uuids(),
                executors.gathers(),
                executors.copies()));
    return plane
        .recovered()
        .thenCompose(_ -> journal(system, catalog.state()))
        .thenApply(
            _ -> {
              new RaftStateCopy(
                      disk,
                      settings.storagePath().resolve("raft_state.json"),
                      self,
                      plane.group(),
                      plane.metadata(),
                      executors.chores())
                  .follow();
              openings.know(catalog.state());
              catalog.listenToCollections(openings::know);
              registry.onOpened(openings::opened);
              replication.start();
              catalog.listenToCollections(_ -> desired.tell(new CompletableFuture<>()));
              catalog.listenToCollections(_ -> copies.refresh());
              catalog.listenToCollections(_ -> reporter.look());
              registry.onOpened(_ -> reporter.look());
              catalog.listenToCollections(_ -> keeper.lookSoon());
              desired.tell(loaded);
              copies.refresh();
              reporter.look();
              loaded.whenComplete((_, _) -> keeper.lookSoon());
              return new LocalNode(
                  executors, plane, host, loaded, apis, cluster, telemetry, snapshots, upkeep);
            });
  }

  /**
   * Opens the WAL before any shard. All shards share it, so a failure must stop the node rather
   * than disable each shard.
   */
  private static CompletionStage<Void> journal(ActorSystem<?> system, CatalogState state) {
    return state.collections().isEmpty()
        ? CompletableFuture.completedStage(null)
        : ReplicaLog.start(system);
  }

  /**
   * The Raft state found in a storage folder.
   *
   * @param uri this peer's previous address; empty if it was standalone
   */
  public record Held(Optional<String> uri) {}

  /** Inspects a storage folder that is not in use, and returns empty if it has no Raft state. */
  public static Optional<Held> held(Path storagePath) {
    return MetadataBoot.held(storagePath);
  }

  private static long orDefault(@Nullable Long flushIntervalSec) {
    return flushIntervalSec == null ? 5 : flushIntervalSec;
  }

  /** Completes when every shard is serving or has failed to open. */
  public CompletionStage<Void> loaded() {
    return loaded.minimalCompletionStage();
  }

  /** Returns this peer's current catalog. */
  CatalogState catalog() {
    return plane.metadata().catalog().state();
  }

  NodeExecutors executors() {
    return executors;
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

  public SnapshotsApi snapshots() {
    return snapshots;
  }

  public Upkeep upkeep() {
    return upkeep;
  }

  public ClusterApi cluster() {
    return cluster;
  }

  public TelemetrySource telemetry() {
    return telemetry;
  }

  /**
   * Hands Raft leadership and the singletons over to other peers. Call it before closing the client
   * ports, to avoid a failover delay.
   */
  public CompletionStage<Void> handOver() {
    return plane.handOver();
  }

  /** Flushes and closes all shards. Call it before terminating the actor system. */
  public CompletionStage<Void> stop() {
    var stopped = new CompletableFuture<Void>();
    host.tell(new ReplicaHost.Command.Stop(stopped));
    return stopped.thenCompose(_ -> plane.stop()).thenRun(executors::stop);
  }

  private static PeerId peerId(Disk disk, Settings settings) {
    var file = settings.storagePath().resolve("peer_id");
    if (disk.exists(file)) {
      var text = new String(disk.read(file), StandardCharsets.UTF_8).strip();
      try {
        return new PeerId(Long.parseLong(text));
      } catch (NumberFormatException e) {
        throw new StorageException(
            new StorageFailure.Corrupt(file, 0, "it holds no peer id but " + text), e);
      }
    }
    long fresh = settings.peerIds().getAsLong();
    disk.replace(file, (fresh + "\n").getBytes(StandardCharsets.UTF_8));
    return new PeerId(fresh);
  }

  private static DiskSpace space(Settings settings) {
    var free = FreeSpace.of(settings.storagePath());
    long reserve = Math.min(DISK_RESERVE_BYTES, free.totalBytes() / SMALLEST_SHARE_OF_DISK);
    return () -> free.usableBytes() - reserve;
  }
}
