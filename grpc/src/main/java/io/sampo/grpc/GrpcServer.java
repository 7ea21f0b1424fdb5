package io.sampo.grpc;

import io.grpc.ServiceDescriptor;
import io.sampo.cluster.control.membership.ClusterApi;
import io.sampo.cluster.data.collection.api.CollectionsApi;
import io.sampo.cluster.data.collection.api.PointsApi;
import io.sampo.cluster.operations.snapshot.SnapshotsApi;
import io.sampo.cluster.operations.telemetry.ResponseMetricsRecorder;
import io.sampo.grpc.call.GrpcHandlerDependencies;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.call.GrpcRouter;
import io.sampo.grpc.call.HardwareUsageInterceptor;
import io.sampo.grpc.reflection.ReflectionService;
import io.sampo.grpc.services.CollectionsService;
import io.sampo.grpc.services.HealthService;
import io.sampo.grpc.services.PointsService;
import io.sampo.grpc.services.QdrantService;
import io.sampo.grpc.services.QueryService;
import io.sampo.grpc.services.SnapshotsService;
import io.sampo.grpc.services.UnimplementedMethods;
import io.sampo.proto.CollectionsGrpc;
import io.sampo.proto.HealthGrpc;
import io.sampo.proto.PointsGrpc;
import io.sampo.proto.QdrantGrpc;
import io.sampo.proto.SnapshotsGrpc;
import io.sampo.proto.StorageReadGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.japi.function.Function;

/** The gRPC server: HTTP/2 in cleartext with prior knowledge, or over TLS with ALPN. */
public final class GrpcServer {
  /** The services, in the order in which reflection lists them. */
  static final List<ServiceDescriptor> SERVICES =
      List.of(
          CollectionsGrpc.getServiceDescriptor(),
          PointsGrpc.getServiceDescriptor(),
          SnapshotsGrpc.getServiceDescriptor(),
          QdrantGrpc.getServiceDescriptor(),
          StorageReadGrpc.getServiceDescriptor(),
          HealthGrpc.getServiceDescriptor());

  /** The connection limit. Each official client holds three connections open, even when idle. */
  private static final int MAX_CONNECTIONS = 16_384;

  /** Header value limit, with room for long JWTs. Pekko closes the connection above it. */
  private static final int MAX_HEADER_VALUE_BYTES = 64 << 10;

  private GrpcServer() {}

  /**
   * Binds the port and starts serving. The caller must unbind it.
   *
   * @param nanoClock the clock for the {@code time} field of responses; {@code System::nanoTime}
   *     outside tests
   * @param responses records the status and latency of each response
   * @param ready reports the node's readiness to the health service
   */
  public static CompletionStage<ServerBinding> start(
      ActorSystem<?> system,
      GrpcSettings settings,
      LongSupplier nanoClock,
      CollectionsApi collections,
      PointsApi points,
      ClusterApi cluster,
      SnapshotsApi snapshots,
      ResponseMetricsRecorder responses,
      Supplier<CompletionStage<Boolean>> ready) {
    var router =
        new GrpcRouter(
            methods(settings, collections, points, cluster, snapshots, ready),
            settings.clientSecurity(),
            new GrpcHandlerDependencies(
                system,
                settings.maxMessageBytes(),
                nanoClock,
                responses,
                settings.clientSecurity().audit(),
                new Semaphore(settings.maxCalls()),
                settings.memory()));
    Function<HttpRequest, CompletionStage<HttpResponse>> handler = router::apply;
    var builder =
        Http.get(system)
            .newServerAt(settings.host(), settings.port())
            .withSettings(
                http2(ServerSettings.create(system.classicSystem()))
                    .withRemoteAddressAttribute(settings.clientSecurity().audit().isKept()));
    return settings
        .clientSecurity()
        .tls()
        .map(engines -> builder.enableHttps(ConnectionContext.httpsServer(engines::get)))
        .orElse(builder)
        .bind(handler);
  }

  /** Returns a handler for every method of every service. */
  static List<GrpcMethod> methods(
      GrpcSettings settings,
      CollectionsApi collections,
      PointsApi points,
      ClusterApi cluster,
      SnapshotsApi snapshots,
      Supplier<CompletionStage<Boolean>> ready) {
    var names = SERVICES.stream().map(ServiceDescriptor::getName).collect(Collectors.toSet());
    var methods = new ArrayList<GrpcMethod>();
    methods.addAll(CollectionsService.methods(collections, cluster));
    methods.addAll(PointsService.methods(collections, points));
    methods.addAll(QueryService.methods(points));
    if (settings.clientSecurity().reportsUsage()) {
      methods.replaceAll(HardwareUsageInterceptor::of);
    }
    methods.addAll(SnapshotsService.methods(snapshots));
    methods.addAll(QdrantService.methods(settings.title(), settings.version(), settings.commit()));
    methods.addAll(HealthService.methods(names, ready));
    methods.addAll(ReflectionService.methods(SERVICES));
    methods.addAll(UnimplementedMethods.methods(SERVICES, methods));
    return methods;
  }

  /**
   * Enables HTTP/2 and disables Pekko's idle and request timeouts, since calls have their own. A
   * request that fits in one frame is delivered as a strict (fully buffered) entity, which avoids
   * creating a stream per call. Pekko is set to wait for only the first byte of a body, because a
   * streaming client might send nothing more.
   */
  private static ServerSettings http2(ServerSettings settings) {
    return settings
        .withEnableHttp2(true)
        .withMaxConnections(MAX_CONNECTIONS)
        .withBacklog(MAX_CONNECTIONS) // a full accept queue delays a client by a second
        .withParserSettings(
            settings.getParserSettings().withMaxHeaderValueLength(MAX_HEADER_VALUE_BYTES))
        .withSocketOptions(List.of(new TcpKeepAlive()))
        .withHttp2Settings(settings.getHttp2Settings().withMinCollectStrictEntitySize(1))
        .withTimeouts(
            settings
                .getTimeouts()
                .withIdleTimeout(scala.concurrent.duration.Duration.Inf())
                .withRequestTimeout(scala.concurrent.duration.Duration.Inf()));
  }
}
