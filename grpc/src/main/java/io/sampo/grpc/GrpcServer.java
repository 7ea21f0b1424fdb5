package io.sampo.grpc;

import io.grpc.ServiceDescriptor;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.cluster.telemetry.ResponseRecorder;
import io.sampo.grpc.call.Method;
import io.sampo.grpc.call.Router;
import io.sampo.grpc.call.UsageReports;
import io.sampo.grpc.call.Wire;
import io.sampo.grpc.reflection.ReflectionService;
import io.sampo.grpc.services.CollectionsService;
import io.sampo.grpc.services.HealthService;
import io.sampo.grpc.services.PointsService;
import io.sampo.grpc.services.QdrantService;
import io.sampo.grpc.services.QueryService;
import io.sampo.grpc.services.SnapshotsService;
import io.sampo.grpc.services.Unserved;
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

/** The gRPC interface on its port: HTTP/2, known to the client beforehand or agreed on by TLS. */
public final class GrpcServer {
  /** In the order in which reflection lists them. */
  static final List<ServiceDescriptor> SERVICES =
      List.of(
          CollectionsGrpc.getServiceDescriptor(),
          PointsGrpc.getServiceDescriptor(),
          SnapshotsGrpc.getServiceDescriptor(),
          QdrantGrpc.getServiceDescriptor(),
          StorageReadGrpc.getServiceDescriptor(),
          HealthGrpc.getServiceDescriptor());

  /**
   * Official clients open three each and keep them, idle or not; far below what a process may open.
   */
  private static final int MAX_CONNECTIONS = 16_384;

  /** Long tokens fit. The library ends the connection, with all its calls, for a longer one. */
  private static final int MAX_HEADER_VALUE_BYTES = 64 << 10;

  private GrpcServer() {}

  /**
   * Binds the port and serves from then on. The caller unbinds.
   *
   * @param nanoClock {@code System::nanoTime} outside tests; for the time that answers report
   * @param responses is told of each answer
   * @param ready whether the node is ready now, for the health service
   */
  public static CompletionStage<ServerBinding> start(
      ActorSystem<?> system,
      GrpcSettings settings,
      LongSupplier nanoClock,
      CollectionsApi collections,
      PointsApi points,
      ClusterApi cluster,
      SnapshotsApi snapshots,
      ResponseRecorder responses,
      Supplier<CompletionStage<Boolean>> ready) {
    var router =
        new Router(
            methods(settings, collections, points, cluster, snapshots, ready),
            settings.entrance(),
            new Wire(
                system,
                settings.maxMessageBytes(),
                nanoClock,
                responses,
                settings.entrance().audit(),
                new Semaphore(settings.maxCalls()),
                settings.memory()));
    Function<HttpRequest, CompletionStage<HttpResponse>> handler = router::apply;
    var builder =
        Http.get(system)
            .newServerAt(settings.host(), settings.port())
            .withSettings(
                http2(ServerSettings.create(system.classicSystem()))
                    .withRemoteAddressAttribute(settings.entrance().audit().isKept()));
    return settings
        .entrance()
        .tls()
        .map(engines -> builder.enableHttps(ConnectionContext.httpsServer(engines::get)))
        .orElse(builder)
        .bind(handler);
  }

  /** All that there are, of each service. */
  static List<Method> methods(
      GrpcSettings settings,
      CollectionsApi collections,
      PointsApi points,
      ClusterApi cluster,
      SnapshotsApi snapshots,
      Supplier<CompletionStage<Boolean>> ready) {
    var names = SERVICES.stream().map(ServiceDescriptor::getName).collect(Collectors.toSet());
    var methods = new ArrayList<Method>();
    methods.addAll(CollectionsService.methods(collections, cluster));
    methods.addAll(PointsService.methods(collections, points));
    methods.addAll(QueryService.methods(points));
    if (settings.entrance().reportsUsage()) {
      methods.replaceAll(UsageReports::of);
    }
    methods.addAll(SnapshotsService.methods(snapshots));
    methods.addAll(QdrantService.methods(settings.title(), settings.version(), settings.commit()));
    methods.addAll(HealthService.methods(names, ready));
    methods.addAll(ReflectionService.methods(SERVICES));
    methods.addAll(Unserved.methods(SERVICES, methods));
    return methods;
  }

  /**
   * Connections are kept while the client lives and calls end by their own limits. A call whose
   * message fits one frame is handed over whole, which spares a stream per call; more than one byte
   * may not be waited for, as a streaming client may send less.
   */
  private static ServerSettings http2(ServerSettings settings) {
    return settings
        .withEnableHttp2(true)
        .withMaxConnections(MAX_CONNECTIONS)
        .withParserSettings(
            settings.getParserSettings().withMaxHeaderValueLength(MAX_HEADER_VALUE_BYTES))
        .withSocketOptions(List.of(new Alive()))
        .withHttp2Settings(settings.getHttp2Settings().withMinCollectStrictEntitySize(1))
        .withTimeouts(
            settings
                .getTimeouts()
                .withIdleTimeout(scala.concurrent.duration.Duration.Inf())
                .withRequestTimeout(scala.concurrent.duration.Duration.Inf()));
  }
}
