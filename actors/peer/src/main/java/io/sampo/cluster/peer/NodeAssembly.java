package io.sampo.cluster.peer;

import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.backup.BackupAssembly;
import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.backup.SnapshotOperationCounters;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.data.feed.CatalogBarrier;
import io.sampo.cluster.data.feed.ChangeStream;
import io.sampo.cluster.data.feed.ClusterFeed;
import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.FeedPeers;
import io.sampo.cluster.data.feed.LocalFeed;
import io.sampo.cluster.data.hosting.WalOperationReader;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.KeptFiles;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.upkeep.PeerQuotaChecker;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.inference.InferenceService;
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
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.ClusterClock;
import io.sampo.storage.io.Disk;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Constructs a node's services from the bottom up. Each gets only services that exist already.
 * {@link LocalNode} starts and stops them.
 */
final class NodeAssembly {
  private final LocalNodeSettings settings;
  final PeerId self;
  final NodeExecutors executors;
  final MetadataServices services;
  final Catalog catalog;
  final PeerClient calls;
  final ClockFile clockFile;
  final ClusterClock clock;

  /** The metadata client for whatever changes collections, which archives must follow. */
  private final MetadataCommandClient commands;

  final DataPlane data;
  final CollectionLoadTimes openings;
  final FindingMonitor findings;
  final QuotaAndIssueServices upkeep;
  final InferenceApi inference;
  final CollectionAndPointApis apis;
  final LocalFeed localFeed;
  final ClusterFeed feed;
  final ChangeStream changes;
  final ClusterApi cluster;
  final CollectionTelemetryCollector telemetry;
  final BackupAssembly backups;
  private final ReplicaLagTracker positions;
  final ShardIncarnations incarnations;
  final SalvageApi salvages;
  final NodeHealthProbe health;
  final StandbyService standby;

  /** {@code loaded} completes when every shard is serving or has failed to open. */
  NodeAssembly(
      ActorSystem<?> system,
      LocalNodeSettings settings,
      PeerId self,
      NodeExecutors executors,
      MetadataServices services,
      Disk disk,
      CompletionStage<Void> loaded) {
    this.settings = settings;
    this.self = self;
    this.executors = executors;
    this.services = services;
    catalog = services.metadata().catalog();
    calls = services.newPeerClient(self, executors.gathers());
    clockFile = new ClockFile(disk, settings.storagePath());
    clock = settings.clusterClock().apply(this::now, clockFile.read());
    var foundation =
        BackupFoundation.open(
            settings.snapshots(),
            catalog,
            clock,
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
            disk);
    findings = newFindings();
    upkeep = newUpkeep(quotas);
    inference = newInference();
    apis =
        CollectionAndPointApis.of(
            settings, self, executors, services, commands, data, upkeep, inference);
    localFeed =
        new LocalFeed(
            catalog,
            data.registry,
            new WalOperationReader(system),
            id -> apis.routes().router(id).awaitCommitted(),
            settings.scheduler(),
            executors.gathers());
    feed = newFeed(foundation.archiveReader());
    changes = newChanges(feed);
    var report =
        new CollectionClusterInfoProvider(
            catalog, data.registry, self, executors.management(), executors.reads());
    cluster = services.operations(report, data.registry, loaded);
    openings = new CollectionLoadTimes(settings.nanoTime());
    var counts = new SnapshotOperationCounters();
    telemetry =
        new CollectionTelemetryCollector(
            self,
            catalog,
            data.registry,
            services.calls(),
            openings,
            counts,
            executors.management());
    positions =
        new ReplicaLagTracker(
            self, catalog::state, data.registry, calls, this::now, executors.management());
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
        () -> catalog.state().keys(),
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
            data.registry::find,
            findings::findings,
            data.recall::reports,
            data.repairs,
            data.damagedFiles,
            new KeptFiles(data.custody::reports),
            settings.clock(),
            settings.get(ServiceKeys.SLOW_QUERY_TIME)),
        commands);
  }

  private InferenceApi newInference() {
    return new InferenceService(
        settings.inference(),
        new InferenceService.Dependencies(
            executors.gathers(),
            settings.metrics().inference,
            settings.memory().limitBytes(),
            settings.get(StorageKeys.SEARCH_TIMEOUT),
            settings.scheduler(),
            settings.clock()));
  }

  ClusterFeed newFeed(FeedArchive archive) {
    return new ClusterFeed(
        catalog,
        new CatalogBarrier(catalog, commands),
        new FeedPeers(
            self, services.peers(), peer -> peer.equals(self) ? localFeed : services.feedOf(peer)),
        archive,
        this::now,
        settings.scheduler(),
        executors.gathers());
  }

  private BackupAssembly newBackups(BackupFoundation foundation, SnapshotOperationCounters counts) {
    var context =
        new BackupContext(
            foundation.peers(),
            catalog,
            commands,
            foundation.store(),
            foundation.temporary(),
            apis.collections(),
            data.registry,
            services.client(self, executors.gathers()),
            data.files,
            services.files(),
            data.custody,
            incarnations,
            data.replication.catchUp(),
            data.replication.pointCopy(),
            apis.restoration(),
            data.scratchEngines(),
            settings.get(StorageKeys.RECOVERY_MODE).isEmpty(),
            settings.memory(),
            clock,
            settings.uuids(),
            executors.gathers(),
            executors.backups(),
            executors.copies(),
            executors.restores());
    return new BackupAssembly(foundation, context, feed, apis.stamped(), counts);
  }

  private NodeHealthProbe newHealth(SnapshotsApi snapshots) {
    return new NodeHealthProbe(
        new NodeHealthProbe.Dependencies(
            self,
            catalog,
            data.registry,
            cluster,
            services.peers(),
            findings::findings,
            positions,
            snapshots.backups().schedules(),
            snapshots.archives(),
            data.recall,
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
            data.replication.verifier(),
            calls,
            clock,
            settings.scheduler(),
            settings.uuids(),
            executors.gathers()),
        settings.remotes());
  }

  ChangeStream newChanges(ClusterFeed source) {
    return new ChangeStream(catalog, source, apis.admission(), executors.gathers());
  }

  DiagnosticsApi startDiagnostics(AuditLog audit, RuntimeLoggingConfigurator logging) {
    // Memory reports and audit searches can take seconds, so each gets its own thread. They limit
    // their concurrency themselves.
    Executor ownThread = task -> Thread.ofPlatform().daemon().name("sampo-diagnostics").start(task);
    return new NodeDiagnostics(
        new MemoryReporter(catalog, data.registry, calls, ownThread),
        new AuditSearch(audit, calls, ownThread),
        data.recall,
        logging);
  }

  ClusterOverviewApi startOverview(RequestHistory requests, Supplier<PeerResources> resources) {
    var events = new ClusterEventLog(catalog.state(), services.peers().known(), settings.clock());
    catalog.listen(state -> events.observe(state, services.peers().known()));
    services.observePeers(peers ->
        events.observe(services.peers().isRemoved() ? events.lastPeersWithout(self) : peers));
    return new ClusterOverviewService(
        new ClusterOverviewService.Dependencies(
            self,
            catalog,
            data.registry,
            cluster,
            services.peers(),
            services::coordinatorHost,
            services::removal,
            calls,
            events,
            requests,
            resources,
            apis.routes()::readLatencies,
            data.custody::unusedData,
            upkeep.issues()::damage,
            positions,
            data.replication.tombstones(),
            settings.nanoTime(),
            executors.management()));
  }

  /** Returns this peer's time, or the median of all peers if that is far from it. */
  private Instant now() {
    return services.peers().bounded(settings.clock().instant());
  }
}
