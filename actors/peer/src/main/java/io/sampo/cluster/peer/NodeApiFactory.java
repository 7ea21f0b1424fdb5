package io.sampo.cluster.peer;

import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.backup.BackupAssembly;
import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.backup.SnapshotOperationCounters;
import io.sampo.cluster.backup.restore.RestoreService;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.cluster.control.membership.ConsensusHealth;
import io.sampo.cluster.data.feed.CatalogBarrier;
import io.sampo.cluster.data.feed.ClusterFeed;
import io.sampo.cluster.data.feed.FeedArchive;
import io.sampo.cluster.data.feed.FeedPeers;
import io.sampo.cluster.data.feed.LocalFeed;
import io.sampo.cluster.data.feed.OperationFeed;
import io.sampo.cluster.data.hosting.TemporaryShardEngineFactory;
import io.sampo.cluster.data.hosting.WalOperationReader;
import io.sampo.cluster.data.incarnation.ReplicaLagTracker;
import io.sampo.cluster.data.incarnation.ShardIncarnations;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.upkeep.CatalogQuotaStore;
import io.sampo.cluster.data.upkeep.IssueRegistry;
import io.sampo.cluster.data.upkeep.NodeQuotaEnforcer;
import io.sampo.cluster.data.upkeep.PeerQuotaChecker;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.cluster.inference.InferenceService;
import io.sampo.cluster.monitoring.diagnostics.AuditSearch;
import io.sampo.cluster.monitoring.diagnostics.MemoryReporter;
import io.sampo.cluster.monitoring.diagnostics.NodeDiagnostics;
import io.sampo.cluster.monitoring.diagnostics.NodeHealthProbe;
import io.sampo.cluster.monitoring.overview.ClusterEventLog;
import io.sampo.cluster.monitoring.overview.ClusterOverviewService;
import io.sampo.cluster.monitoring.overview.PeerResources;
import io.sampo.cluster.monitoring.telemetry.CollectionLoadTimes;
import io.sampo.cluster.monitoring.telemetry.CollectionTelemetryCollector;
import io.sampo.cluster.placement.balance.SameZonePeerPredicate;
import io.sampo.cluster.placement.operator.StandaloneClusterApi;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.model.PeerId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Builds the APIs that REST and gRPC call, on top of a node's metadata and replicas. */
final class NodeApiFactory {
  private final LocalNode.Settings settings;
  private final PeerId self;
  private final NodeExecutors executors;
  private final MetadataServices plane;
  private final Catalog catalog;
  private final MetadataCommandClient commands;
  private final PeerClient calls;
  private final BackupFoundation backups;
  private final DataPlane data;

  NodeApiFactory(SharedNodeDependencies shared, DataPlane data) {
    settings = shared.settings();
    self = shared.self();
    executors = shared.executors();
    plane = shared.plane();
    catalog = shared.catalog();
    commands = shared.commands();
    calls = shared.calls();
    backups = shared.backups();
    this.data = data;
  }

  /** Creates the services that enforce resource quotas and collect reports for the issues API. */
  QuotaAndIssueServices upkeep() {
    var quotas =
        new NodeQuotaEnforcer(
            new QuotaConfig(
                settings.get(StorageKeys.QUOTAS_ENABLED),
                settings.get(StorageKeys.QUOTA_MEMORY_PERCENT).orElse(null),
                settings.get(StorageKeys.QUOTA_DISK_PERCENT).orElse(null),
                settings.get(StorageKeys.QUOTA_MARGIN_PERCENT).orElse(null)),
            new CatalogQuotaStore(catalog, commands),
            settings.usage(),
            settings.nanoTime());
    return new QuotaAndIssueServices(
        quotas,
        new PeerQuotaChecker(quotas, plane.share(quotas, executors.gathers()), settings.nanoTime()),
        new IssueRegistry(
            catalog::state,
            data.registry()::find,
            plane.peers()::clockSkews,
            data.recall()::reports,
            data.repairs(),
            settings.clock(),
            settings.get(ServiceKeys.SLOW_QUERY_TIME)));
  }

  InferenceApi inference() {
    return new InferenceService(
        settings.inference(),
        new InferenceService.Dependencies(
            executors.gathers(),
            settings.metrics().inference(),
            settings.memory().limitBytes(),
            settings.get(StorageKeys.SEARCH_TIMEOUT),
            SystemScheduler.INSTANCE,
            settings.clock()));
  }

  CollectionAndPointApis collectionsAndPoints(
      QuotaAndIssueServices upkeep, InferenceApi inference) {
    return CollectionAndPointApis.of(
        new CollectionAndPointApis.Dependencies(
            catalog,
            data.registry(),
            commands,
            plane.peers(),
            new SameZonePeerPredicate(catalog, self),
            plane.replicas(),
            data.replication(),
            data.host(),
            settings.defaults(),
            settings.transfers(),
            self,
            settings.uuids(),
            executors.reads(),
            executors.management(),
            executors.gathers(),
            settings.config(),
            settings.nanoTime(),
            upkeep,
            inference,
            new ShardCreationMemoryCheck(settings.memory()),
            settings.clock()));
  }

  LocalFeed localFeed(ActorSystem<?> system, CollectionAndPointApis apis) {
    return new LocalFeed(
        catalog,
        data.registry(),
        new WalOperationReader(system),
        apis.updates()::awaitCommitted,
        SystemScheduler.INSTANCE,
        executors.gathers());
  }

  ClusterFeed feed(LocalFeed local, FeedArchive archive) {
    return new ClusterFeed(
        catalog,
        new CatalogBarrier(catalog, commands),
        new FeedPeers(self, plane.peers(), peer -> peer.equals(self) ? local : plane.feedOf(peer)),
        archive,
        () -> plane.peers().bounded(settings.clock().instant()),
        executors.gathers());
  }

  ClusterApi cluster(CompletableFuture<Void> loaded) {
    var report =
        new CollectionClusterInfoProvider(
            catalog, data.registry(), self, executors.management(), executors.reads());
    return plane
        .operations(report, data.registry(), loaded, executors.management())
        .orElseGet(
            () ->
                new StandaloneClusterApi(
                    report,
                    loaded,
                    ConsensusHealth.of(plane.group())::isHealthy,
                    SystemScheduler.INSTANCE));
  }

  CollectionTelemetryCollector telemetry(
      CollectionLoadTimes openings, SnapshotOperationCounters counts) {
    return new CollectionTelemetryCollector(
        new CollectionTelemetryCollector.Dependencies(
            self,
            catalog,
            data.registry(),
            plane.calls(),
            openings,
            counts,
            executors.management()));
  }

  /** Starts reporting the positions of this peer's replicas to other peers. */
  ReplicaLagTracker positions() {
    return new ReplicaLagTracker(
        self,
        catalog::state,
        data.registry(),
        calls,
        () -> plane.peers().bounded(settings.clock().instant()),
        executors.management());
  }

  ShardIncarnations incarnations(RoutingTable routes, ReplicaLagTracker positions) {
    return new ShardIncarnations(self, catalog, commands, routes, plane.peers(), positions);
  }

  NodeHealthProbe health(ClusterApi cluster, ReplicaLagTracker lag, SnapshotsApi snapshots) {
    return new NodeHealthProbe(
        new NodeHealthProbe.Dependencies(
            self,
            catalog,
            data.registry(),
            cluster,
            plane.peers(),
            lag,
            snapshots.backups().schedules(),
            snapshots.archives(),
            data.recall(),
            executors.management()));
  }

  DiagnosticsApi diagnostics(AuditLog audit, RuntimeLoggingConfigurator logging) {
    // Memory reports and audit searches can take seconds, so each gets its own thread. They limit
    // their concurrency themselves.
    Executor ownThread = task -> Thread.ofPlatform().daemon().name("sampo-diagnostics").start(task);
    return new NodeDiagnostics(
        new MemoryReporter(catalog, data.registry(), calls, ownThread),
        new AuditSearch(audit, calls, ownThread),
        data.recall(),
        logging);
  }

  ClusterOverviewApi overview(
      CollectionAndPointApis apis,
      ClusterApi cluster,
      RequestHistory requests,
      Supplier<PeerResources> resources) {
    var events = new ClusterEventLog(catalog.state(), plane.peers().known(), settings.clock());
    catalog.listen(state -> events.observe(state, plane.peers().known()));
    plane.observePeers(events::observe);
    return new ClusterOverviewService(
        new ClusterOverviewService.Dependencies(
            self,
            catalog,
            data.registry(),
            cluster,
            plane.peers(),
            plane::coordinatorHost,
            calls,
            events,
            requests,
            resources,
            apis.routes()::readLatencies,
            settings.nanoTime(),
            executors.management()));
  }

  BackupAssembly backups(
      CollectionAndPointApis apis,
      OperationFeed feed,
      ShardIncarnations incarnations,
      SnapshotOperationCounters counts) {
    return BackupAssembly.open(
        backups,
        new BackupAssembly.Dependencies(
            new RestoreService.Dependencies(
                self,
                catalog,
                commands,
                plane.peers(),
                data.registry(),
                apis.collections(),
                apis.restoration(),
                incarnations,
                new TemporaryShardEngineFactory(
                    executors.reads(),
                    settings.clock(),
                    settings.memory(),
                    settings.uuids(),
                    data.repairs()::add),
                settings.get(StorageKeys.RECOVERY_MODE).isEmpty(),
                SystemScheduler.INSTANCE,
                executors.restores()),
            data.files(),
            plane.files(),
            plane.client(self, executors.gathers()),
            feed,
            apis.stamped(),
            settings.memory(),
            counts,
            settings.clock(),
            settings.uuids(),
            executors.gathers(),
            executors.backups(),
            executors.copies()));
  }
}
