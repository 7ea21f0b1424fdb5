package io.sampo.node;

import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.KeylessGuard;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.points.ValueExistsLookup;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.requests.RequestProfiler;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.requests.SlowRequestLog;
import io.sampo.cluster.api.requests.TraceExporter;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.monitoring.telemetry.NodeTelemetry;
import io.sampo.cluster.peer.ClusterJoinException;
import io.sampo.cluster.peer.DistributedModeSettings;
import io.sampo.cluster.peer.LocalNode;
import io.sampo.cluster.peer.LocalNodeSettings;
import io.sampo.cluster.peer.NodeMetrics;
import io.sampo.cluster.standby.remote.HttpRemote;
import io.sampo.cluster.standby.remote.Remote;
import io.sampo.cluster.standby.remote.RemoteSettings;
import io.sampo.cluster.wire.NetworkSettings;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.cluster.wire.PeerTlsEngineFactory;
import io.sampo.grpc.GrpcSettings;
import io.sampo.http.RestSettings;
import io.sampo.http.json.response.CollectionConfigWriter;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.config.PeerUri;
import io.sampo.node.config.PekkoConfig;
import io.sampo.node.config.TlsConfig;
import io.sampo.node.jvm.OpenReplicaLimit;
import io.sampo.node.metrics.KamonMetricsRegistry;
import io.sampo.node.metrics.ProcessMetrics;
import io.sampo.node.network.OutboundConnector;
import io.sampo.node.network.TlsFiles;
import io.sampo.node.startup.ClusterJoinSettings;
import io.sampo.node.startup.StartFailure;
import io.sampo.node.telemetry.HostTelemetryReader;
import io.sampo.node.telemetry.MemoryAndDiskUsageMeter;
import io.sampo.node.telemetry.ProcessTelemetryReader;
import io.sampo.node.tls.TlsEngineFactory;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.keyless.ClientScope;
import io.sampo.runtime.keyless.KeylessClients;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.memory.MemoryBudget;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Builds the settings of each module from the node's configuration. Also supplies the system clocks
 * and random number generators.
 */
final class ModuleSettingsFactory {
  private static final String TITLE = "qdrant - vector search engine";

  /** Upper bound of random peer ids, because many JSON parsers are exact only up to 53 bits. */
  private static final long PEER_ID_BOUND = 1L << 53;

  private final NodeSettings settings;

  /** The one budget that the storage and all servers share. */
  private final MemoryBudget memory;

  ModuleSettingsFactory(NodeSettings settings) {
    this.settings = settings;
    memory =
        MemoryBudget.ofHeap(
            Runtime.getRuntime().maxMemory(), settings.get(ServiceKeys.MEMORY_BUDGET_PERCENT));
  }

  LocalNodeSettings local(Optional<DistributedModeSettings> cluster, NodeMetrics metrics) {
    var peerId = settings.get(ClusterKeys.PEER_ID);
    int maxOpen = settings.get(StorageKeys.MAX_OPEN_REPLICAS);
    var connector = new OutboundConnector(settings.outbound(), System::nanoTime);
    var meter = new MemoryAndDiskUsageMeter(settings.storagePath());
    return new LocalNodeSettings(
        settings.config(),
        new SnapshotSettings(
            settings.config(), settings.bucket(), connector, SnapshotSettings.FREE_SPACE),
        settings.inference().through(connector),
        settings.defaults(),
        settings.optimizersOverwrite(),
        new ResidencySettings(
            settings.get(StorageKeys.REPLICA_IDLE_TIME),
            maxOpen > 0 ? maxOpen : OpenReplicaLimit.ofThisProcess()),
        meter,
        meter::pageCacheBytes,
        InstantSource.system(),
        (time, history) ->
            new ClusterClock(
                time,
                () -> TimeUnit.NANOSECONDS.toMillis(SystemScheduler.INSTANCE.nanoTime()),
                history),
        UUID::randomUUID,
        () -> peerId.orElseGet(() -> new SecureRandom().nextLong(1, PEER_ID_BOUND)),
        CollectionConfigWriter::bytes,
        SystemScheduler.INSTANCE,
        metrics,
        memory,
        remotes(),
        cluster,
        this::surveyNetwork);
  }

  /**
   * Builds this peer's settings for distributed mode, including the factory for the control plane's
   * separate actor system.
   */
  static DistributedModeSettings cluster(
      NodeSettings settings, ClusterJoinSettings peering, KeylessClients keyless)
      throws StartFailure {
    var network = network(settings, peering.self(), keyless);
    return new DistributedModeSettings(
        new StartFlags(
            Optional.of(peering.self().origin()),
            peering.arguments().bootstrap().map(PeerUri::origin),
            peering.arguments().reinit(),
            peering.arguments().discardMetadata()),
        peering.volume(),
        Version.WIRE,
        network,
        guard ->
            ActorSystem.create(
                Behaviors.empty(),
                "sampo-control",
                PekkoConfig.setup(
                    PekkoConfig.control(
                        settings, peering.self().host(), settings.get(ClusterKeys.CONTROL_PORT)),
                    network,
                    guard)));
  }

  static NetworkSettings network(NodeSettings settings, PeerUri self, KeylessClients keyless)
      throws StartFailure {
    return new NetworkSettings(
        new PeerAddress(self.host(), self.port()),
        settings.peerHost(),
        settings.get(ClusterKeys.P2P_PORT),
        settings.get(ClusterKeys.CONNECTION_TIMEOUT),
        settings.peerTls().isPresent()
            ? Optional.of(security(settings.peerTls().get()))
            : Optional.empty(),
        new PeerAuthenticationPolicy(
            settings.peerKeys(),
            settings.get(ServiceKeys.ENFORCE_INTERNAL_AUTH),
            keyless,
            System::nanoTime));
  }

  /** Returns a network that only connects to others, so it listens on a free loopback port. */
  private NetworkSettings surveyNetwork() {
    var loopback = "127.0.0.1";
    try {
      var self = new PeerUri(false, loopback, 1);
      var peers = network(settings, self, KeylessClients.of(ClientScope.LOOPBACK));
      return new NetworkSettings(
          new PeerAddress(loopback, 0),
          loopback,
          0,
          peers.connectTimeout(),
          peers.security(),
          peers.auth());
    } catch (StartFailure e) {
      throw new ClusterJoinException(String.valueOf(e.getMessage()));
    }
  }

  private static PeerTlsEngineFactory security(TlsFiles tls) throws StartFailure {
    try {
      return new TlsEngineFactory(tls, System::nanoTime);
    } catch (IOException | GeneralSecurityException e) {
      throw new StartFailure("The certificates of peers cannot be used: " + e.getMessage(), e);
    }
  }

  /** Returns the TLS, authentication and audit settings of REST and gRPC. */
  ClientSecuritySettings clientSecurity(LocalNode node, AuditLog audit, KeylessClients keyless)
      throws StartFailure {
    var tls = settings.clientTls();
    return new ClientSecuritySettings(
        settings.clientKeys(),
        settings.clientKeys().areRequired()
            ? KeylessGuard.NONE
            : guard(settings.trustsCertificates() ? KeylessClients.ANY : keyless, tls.isPresent()),
        new ValueExistsLookup(node.internalPoints()),
        node::awaitMetadata,
        tls.isPresent() ? Optional.of(engines(tls.get(), node)) : Optional.empty(),
        audit,
        settings.get(ServiceKeys.HARDWARE_REPORTING));
  }

  private KeylessGuard guard(KeylessClients clients, boolean hasTls) {
    return KeylessGuard.of(
        clients, settings.keyless().origins(), settings.get(ServiceKeys.HOST), hasTls);
  }

  private static Supplier<SSLEngine> engines(TlsFiles tls, LocalNode node) throws StartFailure {
    try {
      var engines = new TlsEngineFactory(tls, System::nanoTime);
      node.watchCertificates(engines::certificates);
      return engines::acceptingClient;
    } catch (IOException | GeneralSecurityException e) {
      throw new StartFailure(
          "The certificate of " + TlsConfig.CLIENT_TLS + " cannot be used: " + e, e);
    }
  }

  RestSettings rest(
      String host, int port, ClientSecuritySettings security, BooleanSupplier serving) {
    return new RestSettings(
        host,
        port,
        Math.toIntExact(settings.get(ServiceKeys.MAX_REQUEST_BYTES)),
        RestSettings.DEFAULT_MAX_REQUESTS,
        memory,
        RestSettings.keepAliveFor(settings.get(ServiceKeys.HTTP_KEEP_ALIVE)),
        settings.config(),
        new Identity(TITLE, Version.WIRE, Version.commit()),
        serving,
        System::nanoTime,
        security);
  }

  /** Returns the settings of the metrics-only server. */
  RestSettings metrics(int port, KeylessClients keyless, BooleanSupplier serving) {
    return new RestSettings(
        settings.get(ServiceKeys.HOST),
        port,
        Math.toIntExact(settings.get(ServiceKeys.MAX_REQUEST_BYTES)),
        RestSettings.DEFAULT_MAX_REQUESTS,
        memory,
        RestSettings.DEFAULT_KEEP_ALIVE,
        settings.config().with(ServiceKeys.ENABLE_CORS, true),
        new Identity(TITLE, Version.WIRE, Version.commit()),
        serving,
        System::nanoTime,
        ClientSecuritySettings.of(ApiKeyAuthenticator.NONE, guard(keyless, false)));
  }

  /** Creates the node's telemetry. */
  NodeTelemetry telemetry(
      LocalNode node,
      KamonMetricsRegistry metrics,
      AuditLog audit,
      RequestHistory history,
      TraceExporter traces) {
    var clock = InstantSource.system();
    var slowRequests =
        new SlowRequestLog(
            Collections.min(
                List.of(
                    SlowRequestLog.DEFAULT_THRESHOLD, settings.get(ServiceKeys.SLOW_QUERY_TIME))),
            clock);
    var profiler = new RequestProfiler(node.self(), slowRequests, traces);
    var process =
        new ProcessMetrics(
            settings.storagePath(),
            settings.config().path(StorageKeys.SNAPSHOTS_PATH),
            Version.SAMPO,
            Version.commit());
    var processReader = new ProcessTelemetryReader();
    return new NodeTelemetry(
        new StaticNodeInfo(
            UUID.randomUUID(),
            clock.instant(),
            Version.WIRE,
            "sampo " + Version.SAMPO,
            settings.clientKeys().acceptsJwts(),
            settings.config()),
        node.telemetry(),
        node.cluster(),
        new ResponseMetricsRecorder(clock, profiler, history),
        new ResponseMetricsRecorder(clock, profiler, history),
        processReader::memory,
        processReader,
        new HostTelemetryReader(settings.storagePath()),
        node.upkeep().quotas()::status,
        audit::bytes,
        (collections, anonymity) ->
            node.health()
                .probe()
                .thenApply(health ->
                    metrics.text(process, health, collections, anonymity)
                        + metrics.text(node.standby().ownStatus(), anonymity)));
  }

  GrpcSettings grpc(String host, int port, Duration maxAge, ClientSecuritySettings security) {
    return new GrpcSettings(
        host,
        port,
        TITLE,
        Version.WIRE,
        Version.commit(),
        Math.max(
            GrpcSettings.DEFAULT_MAX_MESSAGE_BYTES,
            (int) Math.min(2 * settings.get(ServiceKeys.MAX_REQUEST_BYTES), Integer.MAX_VALUE)),
        GrpcSettings.DEFAULT_MAX_CALLS,
        maxAge,
        memory,
        security);
  }

  /** Returns clients of the other clusters, by name. */
  private Map<String, Remote> remotes() {
    var connector = new OutboundConnector(settings.outbound(), System::nanoTime);
    var listings = new OutboundConnector(settings.outbound(), System::nanoTime);
    return settings.remotes().stream()
        .collect(
            Collectors.toMap(
                RemoteSettings::name, remote -> new HttpRemote(remote, connector, listings)));
  }
}
