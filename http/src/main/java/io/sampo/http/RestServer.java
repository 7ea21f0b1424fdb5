package io.sampo.http;

import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.TenantPointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.socket.ConnectionAges;
import io.sampo.http.routes.BackupRoutes;
import io.sampo.http.routes.ChangeRoutes;
import io.sampo.http.routes.ClusterRoutes;
import io.sampo.http.routes.CollectionRoutes;
import io.sampo.http.routes.DashboardApiRoutes;
import io.sampo.http.routes.DeletionRoutes;
import io.sampo.http.routes.DiagnosticRoutes;
import io.sampo.http.routes.HealthAndVersionRoutes;
import io.sampo.http.routes.InferenceRoutes;
import io.sampo.http.routes.PointRoutes;
import io.sampo.http.routes.QuotaAndIssueRoutes;
import io.sampo.http.routes.RepairRoutes;
import io.sampo.http.routes.Route;
import io.sampo.http.routes.Router;
import io.sampo.http.routes.ShardRoutes;
import io.sampo.http.routes.SnapshotRoutes;
import io.sampo.http.routes.StandbyRoutes;
import io.sampo.http.routes.TelemetryRoutes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.Host;
import org.apache.pekko.http.javadsl.settings.ParserSettings;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.http.scaladsl.settings.ParserSettings.ConflictingContentTypeHeaderProcessingMode$;
import org.apache.pekko.http.scaladsl.settings.ParserSettings.ErrorLoggingVerbosity$;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import scala.concurrent.duration.Duration;

public final class RestServer {
  /** Requests that a client may pipeline on one connection before it reads the responses. */
  private static final int PIPELINED_REQUESTS = 16;

  /** Connection limit: enough for many keep-alive clients, and far below the open-file limit. */
  private static final int MAX_CONNECTIONS = 4096;

  private RestServer() {}

  /** Starts the server. The stage completes when the port is bound, or fails if it cannot be. */
  public static CompletionStage<ServerBinding> start(
      ActorSystem<?> system,
      RestSettings settings,
      NodeApi api,
      Optional<StaticAssetProvider> dashboard) {
    var maxAge = settings.config().get(ServiceKeys.MAX_CONNECTION_AGE);
    return bind(
        system,
        settings,
        routes(settings, api),
        dashboard,
        api.telemetry().rest(),
        new ConnectionAges(maxAge));
  }

  static List<Route> routes(RestSettings settings, NodeApi api) {
    var routes = new ArrayList<Route>();
    routes.addAll(
        HealthAndVersionRoutes.of(settings.identity(), settings.serving(), api.cluster()));
    routes.addAll(new CollectionRoutes(api.collections()).routes());
    routes.addAll(new PointRoutes(new TenantPointsApi(api.points(), api.collections())).routes());
    routes.addAll(ChangeRoutes.of(api.changes()));
    routes.addAll(new PointRoutes(api.points()).localShardRoutes());
    routes.addAll(new InferenceRoutes(api.inference()).routes());
    routes.addAll(new ClusterRoutes(api.cluster()).routes());
    routes.addAll(new ShardRoutes(api.collections(), api.cluster()).routes());
    routes.addAll(new RepairRoutes(api.promotions(), api.salvages()).routes());
    routes.addAll(new SnapshotRoutes(api.snapshots()).routes());
    routes.addAll(new BackupRoutes(api.snapshots()).routes());
    routes.addAll(DeletionRoutes.of(api.deletions()));
    routes.addAll(QuotaAndIssueRoutes.of(api.upkeep()));
    routes.addAll(new StandbyRoutes(api.standby()).routes());
    routes.addAll(new TelemetryRoutes(api.telemetry(), metricsPrefix(settings)).routes());
    routes.addAll(
        new DiagnosticRoutes(api.diagnostics(), api.telemetry().rest().profiler().slowRequests())
            .routes());
    routes.addAll(
        new DashboardApiRoutes(api.overview(), settings.clientSecurity().keys().areRequired())
            .routes());
    return routes;
  }

  /** Starts a server for metrics and health checks. The stage completes when the port is bound. */
  public static CompletionStage<ServerBinding> startMetrics(
      ActorSystem<?> system, RestSettings settings, NodeApi api) {
    var routes = new ArrayList<>(HealthAndVersionRoutes.health(settings.serving(), api.cluster()));
    routes.add(new TelemetryRoutes(api.telemetry(), metricsPrefix(settings)).metricsOnly());
    return bind(
        system,
        settings,
        routes,
        Optional.empty(),
        api.telemetry().rest(),
        ConnectionAges.UNLIMITED);
  }

  /**
   * Starts a server with only the point routes, for the warm-up. It does not restrict tokens to
   * their shard keys. The stage completes when the port is bound.
   */
  public static CompletionStage<ServerBinding> startPoints(
      ActorSystem<?> system,
      RestSettings settings,
      PointsApi points,
      ResponseMetricsRecorder responses) {
    return bind(
        system,
        settings,
        new PointRoutes(points).routes(),
        Optional.empty(),
        responses,
        ConnectionAges.UNLIMITED);
  }

  private static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system,
      RestSettings settings,
      List<Route> routes,
      Optional<StaticAssetProvider> dashboard,
      ResponseMetricsRecorder responses,
      ConnectionAges ages) {
    var bodies = new RequestBodyReader(settings, Materializer.createMaterializer(system));
    var blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    var files = dashboard.map(content -> new StaticAssetResponder(content, blocking));
    var handler =
        new RequestHandler(settings, new Router(routes), files, responses, bodies, system);
    return Http1Transport.bind(
        system,
        settings,
        serverSettings(system, settings),
        connection ->
            BidiFlow.fromGraph(
                    new IdleConnectionTimeout(settings.keepAlive(), settings.serving(), ages))
                .join(
                    Flow.of(HttpRequest.class)
                        .mapAsync(
                            PIPELINED_REQUESTS, request -> handler.handle(request, connection))));
  }

  private static String metricsPrefix(RestSettings settings) {
    return settings.config().get(ServiceKeys.METRICS_PREFIX).orElse("");
  }

  /**
   * Sets Pekko's limits so that only those of {@link RequestFraming} and {@link RequestBodyReader}
   * apply. Pekko's limit on a method's length stays, because no route has a longer one.
   */
  private static ParserSettings parserSettings(ActorSystem<?> system, RestSettings settings) {
    return org.apache.pekko.http.scaladsl.settings.ParserSettings.forServer(system)
        .withConflictingContentTypeHeaderProcessingMode(
            ConflictingContentTypeHeaderProcessingMode$.MODULE$.apply("first"))
        .withErrorLoggingVerbosity(ErrorLoggingVerbosity$.MODULE$.apply("simple")) // no long target
        .withMaxContentLength(Long.MAX_VALUE)
        .withMaxChunkSize(settings.maxBodyBytes()) // some clients send a body as one chunk
        .withMaxChunkExtLength(RequestFraming.MAX_CHUNK_EXTENSION_BYTES)
        .withMaxUriLength(RequestFraming.MAX_ESCAPED_TARGET_BYTES)
        .withMaxHeaderCount(RequestFraming.MAX_HEADERS)
        .withMaxHeaderNameLength(RequestFraming.MAX_HEAD_BYTES)
        .withMaxHeaderValueLength(RequestFraming.MAX_HEAD_BYTES)
        .withUriParsingMode(Uri.RELAXED)
        .withModeledHeaderParsing(false)
        .withIllegalHeaderWarnings(false);
  }

  /** Disables Pekko's timeouts; Sampo enforces its own. */
  private static ServerSettings serverSettings(ActorSystem<?> system, RestSettings settings) {
    var defaults = ServerSettings.create(Adapter.toClassic(system));
    return defaults
        .withParserSettings(parserSettings(system, settings))
        .withTimeouts(
            defaults
                .getTimeouts()
                .withIdleTimeout(Duration.Inf())
                .withRequestTimeout(Duration.Inf()))
        .withRawRequestUriHeader(true)
        .withRemoteAddressAttribute(true)
        .withTransparentHeadRequests(false)
        .withDefaultHostHeader(Host.create("localhost"))
        .withServerHeader(Optional.empty())
        .withPipeliningLimit(PIPELINED_REQUESTS)
        .withBacklog(MAX_CONNECTIONS) // a full accept queue delays a client by a second
        .withMaxConnections(MAX_CONNECTIONS);
  }
}
