package io.sampo.node;

import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.requests.RequestHistory;
import io.sampo.cluster.api.requests.TraceExporter;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.peer.ClusterJoinException;
import io.sampo.cluster.peer.DistributedModeSettings;
import io.sampo.cluster.peer.LocalNode;
import io.sampo.cluster.peer.LocalNodeSettings;
import io.sampo.cluster.peer.NodeMetrics;
import io.sampo.cluster.wire.PeerBindException;
import io.sampo.grpc.GrpcServer;
import io.sampo.http.RestServer;
import io.sampo.node.config.AuditKeys;
import io.sampo.node.config.NodeSettings;
import io.sampo.node.config.PekkoConfig;
import io.sampo.node.jvm.DiskMaintenance;
import io.sampo.node.jvm.GcTuner;
import io.sampo.node.logging.JsonAuditLog;
import io.sampo.node.logging.Logging;
import io.sampo.node.metrics.KamonMetricsRegistry;
import io.sampo.node.network.OutboundConnector;
import io.sampo.node.pod.LocalPeerDrainer;
import io.sampo.node.pod.ScaleDownPeerDrainer;
import io.sampo.node.startup.ClusterArguments;
import io.sampo.node.startup.ClusterJoinSettings;
import io.sampo.node.startup.DataPermissions;
import io.sampo.node.startup.PortAvailabilityCheck;
import io.sampo.node.startup.StartFailure;
import io.sampo.node.startup.StartSummary;
import io.sampo.node.startup.StartupSnapshotRestore;
import io.sampo.node.startup.StorageLock;
import io.sampo.node.telemetry.PeerResourceMeter;
import io.sampo.node.tracing.QueuedTraceExporter;
import io.sampo.node.tracing.TraceMetrics;
import io.sampo.node.warmup.ClientRequestCounts;
import io.sampo.node.warmup.Warmup;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.keyless.ClientScope;
import io.sampo.runtime.keyless.KeylessClients;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.keyvalue.LostStoreException;
import java.net.BindException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. It owns the storage folder, the data plane's actor system, and the REST and gRPC
 * servers.
 */
final class Node {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  /** Grace period for in-flight requests at shutdown, after which their connections are closed. */
  private static final Duration SHUTDOWN_GRACE = Duration.ofSeconds(5);

  /** Shutdown delay between unbinding the ports and closing idle connections. */
  private static final Duration IDLE_CLOSE_DELAY = Duration.ofMillis(200);

  /**
   * Shutdown delay before a Kubernetes pod closes idle connections. During the delay, responses
   * tell clients to reconnect. This is needed because a Kubernetes Service does not retry a request
   * whose connection is being closed.
   */
  private static final Duration IDLE_CLOSE_DELAY_IN_POD = Duration.ofSeconds(3);

  /** Timeout of each shutdown step, shorter than the usual grace period before SIGKILL. */
  private static final Duration STOP_STEP_TIMEOUT = Duration.ofSeconds(20);

  private final NodeSettings settings;
  private final StorageLock storageLock;
  private final ActorSystem<Void> system;
  private final List<ServerBinding> servers = new ArrayList<>();
  private final KamonMetricsRegistry metrics = new KamonMetricsRegistry();

  /** Closes unused ports and what requests write to, after the servers have stopped. */
  private final List<Runnable> closers = new ArrayList<>();

  /** In a Kubernetes pod, drains this peer before it stops if a scale-down removes the pod. */
  private final @Nullable ScaleDownPeerDrainer scaleDown;

  private @Nullable LocalNode local;
  private @Nullable ServerBinding metricsServer;
  private @Nullable Warmup warmup;
  private int restPort;
  private int grpcPort;

  /** True while all servers are listening. */
  private volatile boolean serving;

  private volatile boolean stopping;

  private Node(
      NodeSettings settings,
      StorageLock storageLock,
      ActorSystem<Void> system,
      @Nullable ScaleDownPeerDrainer scaleDown) {
    this.settings = settings;
    this.storageLock = storageLock;
    this.system = system;
    this.scaleDown = scaleDown;
  }

  /** Starts a node without restoring snapshots. */
  static Node start(NodeSettings settings, ClusterArguments arguments) throws StartFailure {
    return start(settings, arguments, StartupSnapshotRestore.NONE, null);
  }

  /**
   * Starts a node. Health checks succeed as soon as the metadata is loaded. On a standalone node,
   * this method returns when all shards can serve requests.
   */
  static Node start(
      NodeSettings settings,
      ClusterArguments arguments,
      StartupSnapshotRestore snapshots,
      @Nullable ScaleDownPeerDrainer scaleDown)
      throws StartFailure {
    var storageLock = StorageLock.take(settings.storagePath());
    DataPermissions.restrict(settings.config());
    // Start the actor system while the metadata is being read. Both take about the same time.
    var system =
        CompletableFuture.supplyAsync(
            () -> dataPlane(settings), task -> new Thread(task, "sampo-start").start());
    Optional<ClusterJoinSettings> peering;
    try {
      peering =
          settings.get(ClusterKeys.ENABLED)
              ? Optional.of(peering(settings, arguments))
              : Optional.empty();
    } catch (StartFailure | RuntimeException e) {
      var _ = system.thenAccept(ActorSystem::terminate);
      storageLock.close();
      throw e;
    }
    var node = new Node(settings, storageLock, system.join(), scaleDown);
    try {
      var hosts = peering.map(ClusterJoinSettings::hosts).orElse(Set.of());
      var keyless = KeylessClients.of(settings.keyless().scope(hosts));
      keyless.setMembers(hosts);
      StartSummary.lines(settings, keyless.scope()).forEach(LOG::info);
      new ScratchNode(settings.storagePath()).delete();
      node.open(
          peering.isPresent()
              ? Optional.of(ModuleSettingsFactory.cluster(settings, peering.get(), keyless))
              : Optional.empty(),
          keyless,
          snapshots);
      GcTuner.start(node.system);
      DiskMaintenance.start(node.system, DiskBudget.open(settings.storagePath()));
      return node;
    } catch (StartFailure | RuntimeException e) {
      node.stop(null); // a peer that failed to start is never drained
      if (e instanceof StorageException failure) {
        throw unreadable(settings, failure);
      }
      throw e;
    }
  }

  LocalNode local() {
    return Objects.requireNonNull(local);
  }

  /** Starts a {@link ScratchNode}, which leaves the process and the disk to the real node. */
  static Node startScratch(NodeSettings settings) throws StartFailure {
    var storageLock = StorageLock.take(settings.storagePath());
    var node = new Node(settings, storageLock, dataPlane(settings), null);
    try {
      node.open(
          Optional.empty(), KeylessClients.of(ClientScope.LOOPBACK), StartupSnapshotRestore.NONE);
      return node;
    } catch (StartFailure | RuntimeException e) {
      node.stop();
      throw e;
    }
  }

  private static ActorSystem<Void> dataPlane(NodeSettings settings) {
    return ActorSystem.create(Behaviors.empty(), "sampo-data", PekkoConfig.data(settings));
  }

  private static ClusterJoinSettings peering(NodeSettings settings, ClusterArguments arguments)
      throws StartFailure {
    try {
      return ClusterJoinSettings.of(arguments, settings.config());
    } catch (StorageException e) {
      throw unreadable(settings, e);
    }
  }

  private void open(
      Optional<DistributedModeSettings> cluster,
      KeylessClients keyless,
      StartupSnapshotRestore snapshots)
      throws StartFailure {
    closers.add(PortAvailabilityCheck.check(settings));
    var recorded = new NodeMetrics(metrics.instruments());
    metrics.beforeEach(recorded::refresh);
    var modules = new ModuleSettingsFactory(settings);
    var opened = opened(modules.local(cluster, recorded));
    local = opened;
    var host = settings.get(ServiceKeys.HOST);
    var shown = settings.urlHost();
    var audit =
        settings.get(AuditKeys.ENABLED)
            ? JsonAuditLog.open(settings.config(), InstantSource.system())
            : AuditLog.NONE;
    closers.add(audit::close);
    var history = new RequestHistory(InstantSource.system());
    var telemetry = modules.telemetry(opened, metrics, audit, history, startTracing());
    var resources = new PeerResourceMeter(settings.storagePath(), history);
    var api =
        opened.startApi(audit, Logging.control(settings.config()), history, resources, telemetry);
    if (settings.get(StorageKeys.WARM_UP)) {
      warmup =
          new Warmup(
              opened,
              new WarmupServerLauncher(system, modules, api)::start,
              new ScratchNode(settings.storagePath())::start,
              new ClientRequestCounts(telemetry.rest(), telemetry.grpc()));
      warmup.start();
    }
    var security = modules.clientSecurity(opened, audit, keyless);
    // gRPC binds first, so that both APIs are available once /healthz responds.
    if (settings.get(ServiceKeys.GRPC_PORT).isPresent()) {
      var port = settings.get(ServiceKeys.GRPC_PORT).get();

      var grpc =
          GrpcServer.start(
              system,
              modules.grpc(host, port, settings.get(ServiceKeys.MAX_CONNECTION_AGE), security),
              System::nanoTime,
              api,
              telemetry.grpc(),
              () -> opened.cluster().ready(Duration.ZERO).thenApply(ready -> ready && serving));
      grpcPort = portOf(bound(grpc, ServiceKeys.GRPC_PORT, port));
      LOG.info("gRPC on {}:{}", shown, grpcPort);
    }
    int httpPort = settings.get(ServiceKeys.HTTP_PORT);

    var rest =
        RestServer.start(
            system,
            modules.rest(host, httpPort, security, () -> serving),
            api,
            FolderStaticAssetProvider.select(settings.config()));
    restPort = portOf(bound(rest, ServiceKeys.HTTP_PORT, httpPort));
    LOG.info("REST on {}:{}", shown, restPort);
    if (settings.get(ServiceKeys.METRICS_PORT).isPresent()) {
      var port = settings.get(ServiceKeys.METRICS_PORT).get();
      var scraped = modules.metrics(port, keyless, () -> serving);
      var binding = RestServer.startMetrics(system, scraped, api);
      metricsServer = bound(binding, ServiceKeys.METRICS_PORT, port);
      LOG.info("Metrics on {}:{}", shown, portOf(metricsServer));
    }
    settings
        .get(StorageKeys.RECOVERY_MODE)
        .ifPresent(reason -> LOG.warn("Sampo is in recovery mode: {}", reason));
    if (!snapshots.given().isEmpty()) {
      if (cluster.isEmpty()) {
        awaitLoaded(opened);
      }
      snapshots.restore(opened.snapshots());
    }
    serving = true;
    if (cluster.isPresent()) {
      opened.loaded().whenComplete((_, failure) -> loadedAsPeer(opened, failure));
    } else {
      awaitLoaded(opened);
      logLoaded(opened);
    }
  }

  private TraceExporter startTracing() {
    if (settings.tracing().isEmpty()) {
      return TraceExporter.NONE;
    }
    var started =
        QueuedTraceExporter.start(
            settings.tracing().get(),
            new OutboundConnector(settings.outbound(), System::nanoTime),
            Version.SAMPO,
            new TraceMetrics(metrics.instruments()));
    closers.add(started::close);
    return started;
  }

  /**
   * Logs the result of opening a cluster peer's shards. A failure does not stop the peer, because
   * other peers may have replicas of the failed shard.
   */
  private static void loadedAsPeer(LocalNode opened, @Nullable Throwable failure) {
    if (failure == null) {
      logLoaded(opened);
    } else {
      LOG.error("Not all shards of this peer can be opened: {}", failure.getMessage());
    }
  }

  private static void logLoaded(LocalNode opened) {
    long setAside =
        opened.upkeep().issues().list().stream()
            .filter(Issue.UnopenableShard.class::isInstance)
            .count();
    if (setAside == 0) {
      LOG.info("All shards are ready");
    } else {
      LOG.warn("Started with {} of this node's shards set aside; see GET /issues", setAside);
    }
  }

  private ServerBinding bound(CompletionStage<ServerBinding> binding, ConfigKey<?> key, int port)
      throws StartFailure {
    try {
      var server = binding.toCompletableFuture().join();
      servers.add(server);
      return server;
    } catch (CompletionException e) {
      var cause = cause(e, BindException.class);
      if (cause != null) {
        throw PortAvailabilityCheck.taken(key, port, cause);
      }
      throw e;
    }
  }

  private static int portOf(ServerBinding server) {
    return server.localAddress().getPort();
  }

  private LocalNode opened(LocalNodeSettings local) throws StartFailure {
    try {
      return LocalNode.start(system, local).toCompletableFuture().join();
    } catch (ClusterJoinException e) {
      throw StartFailure.consensus(String.valueOf(e.getMessage()), e);
    } catch (LostStoreException e) {
      throw lostMetadata(e);
    } catch (PeerBindException e) {
      throw StartFailure.consensus(
          "%s %d cannot be listened on: another process may use it"
              .formatted(ClusterKeys.P2P_PORT, settings.get(ClusterKeys.P2P_PORT)),
          e);
    } catch (StorageException | CompletionException e) {
      throw unreadable(settings, e);
    }
  }

  private void awaitLoaded(LocalNode opened) throws StartFailure {
    try {
      opened.loaded().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw unreadable(settings, e);
    }
  }

  private StartFailure lostMetadata(LostStoreException e) {
    return new StartFailure(
        ("%s. Nothing was changed, and the points do not depend on raft/. To get them back, move %s"
                + " to OLD, start again, and run 'sampo import OLD/collections/NAME' for each"
                + " collection. A member of a cluster is refilled if you start it with --bootstrap")
            .formatted(e.getMessage(), settings.storagePath()),
        e);
  }

  static StartFailure unreadable(NodeSettings settings, RuntimeException e) {
    var failure = cause(e, StorageException.class);
    if (failure == null && cause(e, TimeoutException.class) != null) {
      return new StartFailure(
          "The start took too long, which does not mean that the data are damaged. Start again,"
              + " with more CPU or a faster disk if this recurs",
          e);
    }
    var cause = Objects.requireNonNullElse(e.getCause(), e);
    var reason =
        failure != null
            ? failure.failure().describe()
            : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    var advice = "Restore %s from a copy, or move it away to start empty";
    if (failure != null && !failure.isDamage()) {
      advice =
          failure.isDiskFull()
              ? "Free a few megabytes on the volume of %s, and start again"
              : "This does not mean that %s is damaged. Remove the cause, and start again";
    }
    return new StartFailure(
        "%s. Nothing was changed. %s"
            .formatted(reason.replaceAll("\\R\\s*", " "), advice.formatted(settings.storagePath())),
        e);
  }

  private static <T extends Throwable> @Nullable T cause(Throwable of, Class<T> type) {
    for (@Nullable Throwable cause = of; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return type.cast(cause);
      }
    }
    return null;
  }

  int restPort() {
    return restPort;
  }

  /** Returns the gRPC port, or 0 if there is none. */
  int grpcPort() {
    return grpcPort;
  }

  /** Returns the node's Kamon metrics. */
  KamonMetricsRegistry metrics() {
    return metrics;
  }

  /** Returns the JIT warm-up task, or empty if it is disabled. */
  Optional<Warmup> warmup() {
    return Optional.ofNullable(warmup);
  }

  /**
   * Runs the callback once every shard has opened or failed to open. In a cluster, this can happen
   * after startup has returned.
   */
  void whenLoaded(Runnable reaction) {
    local().loaded().whenComplete((_, _) -> reaction.run());
  }

  /** Runs the callback if the actor system terminates unexpectedly. */
  void onUnexpectedTermination(Runnable reaction) {
    system
        .getWhenTerminated()
        .whenComplete((_, _) -> {
          if (!stopping) {
            LOG.error("The actor system terminated unexpectedly; see above for the reason");
            reaction.run();
          }
        });
  }

  /** Runs the callback, on a thread of its own, if another process has this peer's place. */
  void onSuperseded(Runnable reaction) {
    local()
        .whenSuperseded()
        .thenRunAsync(reaction, Thread.ofPlatform().name("sampo-superseded")::start);
  }

  /** Runs the callback if this peer must start again. Its thread keeps the process alive. */
  void onForked(Runnable reaction) {
    local()
        .whenForked()
        .thenRunAsync(reaction, Thread.ofPlatform().name("sampo-restart").daemon(false)::start);
  }

  /** Lets in-flight requests finish, closes the storage, and returns when the node has stopped. */
  void stop() {
    stop(scaleDown);
  }

  private void stop(@Nullable ScaleDownPeerDrainer drainer) {
    stopping = true;
    LOG.info("Stopping");
    if (warmup != null) {
      warmup.close();
    }
    var opened = local;
    if (opened != null) {
      if (drainer != null) {
        drainIfScaledDown(opened, drainer);
      }
      await(opened.handOver(), "the part in the cluster");
    }
    close(List.copyOf(servers), drainer == null ? IDLE_CLOSE_DELAY : IDLE_CLOSE_DELAY_IN_POD);
    closers.forEach(Runnable::run);
    if (opened != null) {
      await(opened.stop(), "the storage");
    }
    system.terminate();
    await(system.getWhenTerminated(), "the actor system");
    storageLock.close();
    LOG.info("Stopped");
  }

  private void drainIfScaledDown(LocalNode opened, ScaleDownPeerDrainer drainer) {
    var clientServers = servers.stream().filter(server -> !server.equals(metricsServer)).toList();
    try {
      drainer.run(
          new LocalPeerDrainer(
              opened.cluster(), () -> close(clientServers, IDLE_CLOSE_DELAY_IN_POD)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.error("Failed to drain this peer; it stops with its remaining replicas", e);
    }
  }

  private void close(List<ServerBinding> closing, Duration idleDelay) {
    servers.removeAll(closing);
    endAll(closing, ServerBinding::unbind);
    // Disable keep-alive only after the ports are unbound. Otherwise, clients would reconnect
    // during the unbind, and those new connections would be dropped.
    serving = false;
    // Requests in transit must arrive before idle connections are closed.
    SystemScheduler.INSTANCE.waitFor(idleDelay);
    endAll(closing, server -> server.terminate(SHUTDOWN_GRACE));
  }

  private static void endAll(
      List<ServerBinding> servers, Function<ServerBinding, CompletionStage<?>> how) {
    servers.stream().map(how).toList().forEach(end -> await(end, "a server"));
  }

  private static void await(CompletionStage<?> end, String what) {
    try {
      end.toCompletableFuture().get(STOP_STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      LOG.error("Stopping {} timed out; acknowledged writes are safe in the WAL", what);
    } catch (ExecutionException e) {
      LOG.error("Stopping {} failed; acknowledged writes are safe in the WAL", what, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
