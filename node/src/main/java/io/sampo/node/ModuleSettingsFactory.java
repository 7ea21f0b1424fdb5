package io.sampo.node;

import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.JwtValueExistsClaimValidator;
import io.sampo.cluster.api.monitoring.StaticNodeInfo;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.requests.RequestProfiler;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.requests.SlowRequestLog;
import io.sampo.cluster.api.requests.TraceExporter;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.cluster.monitoring.telemetry.NodeTelemetry;
import io.sampo.cluster.peer.DistributedModeSettings;
import io.sampo.cluster.peer.LocalNode;
import io.sampo.cluster.peer.NodeMetrics;
import io.sampo.cluster.peer.NodeRoleAndLimits;
import io.sampo.cluster.standby.StandbyService;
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
import io.sampo.node.config.ClusterSettings;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.config.PeerUri;
import io.sampo.node.config.PekkoConfig;
import io.sampo.node.config.ServiceSettings;
import io.sampo.node.config.StorageSettings;
import io.sampo.node.network.OutboundConnector;
import io.sampo.node.telemetry.HostTelemetryReader;
import io.sampo.node.telemetry.MemoryAndDiskUsageMeter;
import io.sampo.node.telemetry.ProcessTelemetryReader;
import io.sampo.node.tls.ApiTlsEngineFactory;
import io.sampo.node.tls.MutualTlsEngineFactory;
import io.sampo.shard.actor.ResidencySettings;
import io.sampo.storage.memory.MemoryBudget;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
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

  private ModuleSettingsFactory() {}

  static MemoryBudget memory(ServiceSettings service) {
    return MemoryBudget.ofHeap(Runtime.getRuntime().maxMemory(), service.memoryBudgetPercent());
  }

  static LocalNode.Settings local(
      NodeSettings settings,
      Optional<DistributedModeSettings> cluster,
      NodeMetrics metrics,
      MemoryBudget memory) {
    var storage = settings.storage();
    var peerId = settings.cluster().peerId();
    var processors = Runtime.getRuntime().availableProcessors();
    int background = backgroundThreads(storage.optimizerCpuBudget(), processors);
    var connector = new OutboundConnector(settings.outbound(), System::nanoTime);
    return new LocalNode.Settings(
        storage.storagePath(),
        new SnapshotSettings(
            storage.snapshotsPath(),
            settings.service().fetchesSnapshots(),
            storage.snapshotsBucket(),
            storage.linksSnapshots(),
            connector,
            storage.archiveInterval(),
            SnapshotSettings.FREE_SPACE),
        settings.inference().through(connector),
        storage.defaults(),
        storage.maxCollections(),
        storage.searchTimeout(),
        readThreads(storage),
        background,
        storage.optimizerCpuBudget() == 0 ? processors : background,
        InstantSource.system(),
        UUID::randomUUID,
        () -> peerId.orElseGet(() -> new SecureRandom().nextLong(1, PEER_ID_BOUND)),
        CollectionConfigWriter::bytes,
        System::nanoTime,
        new NodeRoleAndLimits(
            storage.listener(),
            storage.recoveryMode(),
            storage.maxConcurrentUpdates(),
            settings.cluster().resharding(),
            storage.transfers(),
            storage.optimizersOverwrite(),
            storage.scrubBytesPerSecond(),
            new ResidencySettings(
                storage.replicaIdleTime(),
                storage.maxOpenReplicas() > 0
                    ? storage.maxOpenReplicas()
                    : OpenReplicaLimit.ofThisProcess()),
            new QuotaAndIssueServices.Settings(
                storage.quotas(),
                new MemoryAndDiskUsageMeter(storage.storagePath()),
                settings.service().slowRead(),
                settings.service().recallCpuShare())),
        metrics,
        memory,
        cluster);
  }

  /**
   * Builds this peer's settings for distributed mode, including the factory for the control plane's
   * separate actor system.
   */
  static DistributedModeSettings cluster(NodeSettings settings, ClusterJoinSettings peering)
      throws StartFailure {
    var cluster = settings.cluster();
    var network = network(settings, peering.self());
    return new DistributedModeSettings(
        text(peering.self()),
        peering.bootstrap().map(ModuleSettingsFactory::text),
        peering.reinit(),
        cluster.silenceLimit(),
        cluster.maxVoters(),
        cluster.compactEntries(),
        cluster.bootstrapTimeout(),
        Version.WIRE,
        network,
        cluster.transferBytesPerSecond(),
        cluster.balance(),
        () ->
            ActorSystem.create(
                Behaviors.empty(),
                "sampo-control",
                PekkoConfig.setup(
                    PekkoConfig.control(settings, peering.self().host(), cluster.controlPort()),
                    network)));
  }

  static NetworkSettings network(NodeSettings settings, PeerUri self) throws StartFailure {
    var cluster = settings.cluster();
    return new NetworkSettings(
        new PeerAddress(self.host(), self.port()),
        cluster.host(),
        cluster.port(),
        cluster.connectTimeout(),
        cluster.tls().isPresent() ? Optional.of(security(cluster.tls().get())) : Optional.empty(),
        cluster.keys().isEmpty()
            ? PeerAuthenticationPolicy.NONE
            : new PeerAuthenticationPolicy(
                cluster.keys(), cluster.enforceKeys(), System::nanoTime));
  }

  private static PeerTlsEngineFactory security(ClusterSettings.Tls tls) throws StartFailure {
    try {
      return new MutualTlsEngineFactory(
          new MutualTlsEngineFactory.Files(tls.certificate(), tls.key(), tls.authority()),
          tls.reload(),
          System::nanoTime);
    } catch (IOException | GeneralSecurityException e) {
      throw new StartFailure("The certificates of peers cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Formats a peer URI for use between peers. Unlike the form in API responses, it has no trailing
   * slash.
   */
  private static String text(PeerUri uri) {
    var text = uri.toString();
    return text.substring(0, text.length() - 1);
  }

  /** Returns the optimizer thread count: by default half the CPUs, leaving the rest to searches. */
  private static int backgroundThreads(int budget, int processors) {
    if (budget > 0) {
      return budget;
    }
    return Math.max(1, budget == 0 ? processors / 2 : processors + budget);
  }

  /**
   * Returns the TLS, authentication and audit settings for clients. As in Qdrant, only REST
   * verifies client certificates.
   */
  static ClientSecuritySettings clientSecurity(
      ServiceSettings service, JwtValueExistsClaimValidator existence, AuditLog audit, boolean rest)
      throws StartFailure {
    if (service.tls().isEmpty()) {
      return new ClientSecuritySettings(
          service.keys(), existence, Optional.empty(), audit, service.reportsUsage());
    }
    var tls = service.tls().get();
    try {
      return new ClientSecuritySettings(
          service.keys(),
          existence,
          Optional.of(
              new ApiTlsEngineFactory(
                  tls.certificate(),
                  tls.key(),
                  rest ? tls.clients() : Optional.empty(),
                  tls.reload(),
                  System::nanoTime)),
          audit,
          service.reportsUsage());
    } catch (IOException | GeneralSecurityException e) {
      throw new StartFailure("The certificate of service.enable_tls cannot be used: " + e, e);
    }
  }

  static RestSettings rest(
      ServiceSettings service,
      MemoryBudget memory,
      JwtValueExistsClaimValidator existence,
      AuditLog audit,
      BooleanSupplier serving)
      throws StartFailure {
    return rest(
        service,
        memory,
        service.host(),
        service.httpPort(),
        clientSecurity(service, existence, audit, true),
        serving);
  }

  static RestSettings rest(
      ServiceSettings service,
      MemoryBudget memory,
      String host,
      int port,
      ClientSecuritySettings security,
      BooleanSupplier serving) {
    return RestSettings.of(
            host,
            port,
            service.maxRequestBytes(),
            memory,
            service.cors(),
            new Identity(TITLE, Version.WIRE, Version.commit()),
            serving,
            System::nanoTime,
            service.metricsPrefix(),
            security)
        .keepingAliveFor(service.keepAlive());
  }

  /** Returns the settings of the metrics-only server. */
  static RestSettings metrics(
      ServiceSettings service, MemoryBudget memory, int port, BooleanSupplier serving) {
    return RestSettings.of(
        service.host(),
        port,
        service.maxRequestBytes(),
        memory,
        true,
        new Identity(TITLE, Version.WIRE, Version.commit()),
        serving,
        System::nanoTime,
        service.metricsPrefix(),
        ClientSecuritySettings.OPEN);
  }

  /** Creates the node's telemetry. */
  static NodeTelemetry telemetry(
      NodeSettings settings,
      LocalNode node,
      KamonMetricsRegistry metrics,
      AuditLog audit,
      RequestHistory history,
      TraceExporter traces,
      StandbyService standby) {
    var clock = InstantSource.system();
    var storage = settings.storage();
    var cluster = settings.cluster();
    var slowRequests =
        new SlowRequestLog(
            Collections.min(
                List.of(SlowRequestLog.DEFAULT_THRESHOLD, settings.service().slowRead())),
            clock);
    var profiler = new RequestProfiler(node.self(), slowRequests, traces);
    var process = new ProcessMetrics(storage.storagePath(), storage.snapshotsPath());
    return new NodeTelemetry(
        new NodeTelemetry.Dependencies(
            new StaticNodeInfo(
                UUID.randomUUID(),
                clock.instant(),
                Version.WIRE,
                "sampo " + Version.SAMPO,
                storage.recoveryMode().isPresent(),
                settings.service().keys().acceptsJwts(),
                settings.service().dashboard().hidesTokens(),
                storage.maxCollections() == Long.MAX_VALUE
                    ? OptionalLong.empty()
                    : OptionalLong.of(storage.maxCollections()),
                readThreads(storage),
                cluster.enabled()
                    ? Optional.of(
                        new StaticNodeInfo.ClusterConfigInfo(
                            cluster.requestTimeout(),
                            cluster.maxMessageQueue(),
                            cluster.tick(),
                            cluster.bootstrapTimeout(),
                            cluster.resharding()))
                    : Optional.empty()),
            node.telemetry(),
            node.cluster(),
            new ResponseMetricsRecorder(clock, profiler, history),
            new ResponseMetricsRecorder(clock, profiler, history),
            new ProcessTelemetryReader(),
            new HostTelemetryReader(storage.storagePath()),
            node.upkeep().quotas()::status,
            audit::bytes,
            (collections, anonymity) ->
                node.health()
                    .probe()
                    .thenApply(
                        health ->
                            metrics.text(process, health, collections, anonymity)
                                + metrics.text(standby.ownStatus(), anonymity))));
  }

  private static int readThreads(StorageSettings storage) {
    return storage.searchThreads() > 0
        ? storage.searchThreads()
        : Runtime.getRuntime().availableProcessors();
  }

  static GrpcSettings grpc(
      ServiceSettings service,
      MemoryBudget memory,
      JwtValueExistsClaimValidator existence,
      AuditLog audit,
      int port)
      throws StartFailure {
    return grpc(
        service, memory, service.host(), port, clientSecurity(service, existence, audit, false));
  }

  static GrpcSettings grpc(
      ServiceSettings service,
      MemoryBudget memory,
      String host,
      int port,
      ClientSecuritySettings security) {
    return GrpcSettings.of(
        host,
        port,
        TITLE,
        Version.WIRE,
        Version.commit(),
        Math.max(
            GrpcSettings.DEFAULT_MAX_MESSAGE_BYTES,
            (int) Math.min(2 * service.maxRequestBytes(), Integer.MAX_VALUE)),
        memory,
        security);
  }

  /** Returns clients of the other clusters, by name. */
  static Map<String, Remote> remotes(NodeSettings settings) {
    var connector = new OutboundConnector(settings.outbound(), System::nanoTime);
    var listings = new OutboundConnector(settings.outbound(), System::nanoTime);
    return settings.remotes().stream()
        .collect(
            Collectors.toMap(
                RemoteSettings::name, remote -> new HttpRemote(remote, connector, listings)));
  }
}
