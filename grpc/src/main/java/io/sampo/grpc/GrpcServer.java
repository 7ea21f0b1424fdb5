package io.sampo.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.ServiceDescriptor;
import io.sampo.cluster.api.NodeApi;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.places.RequestPlaces;
import io.sampo.cluster.api.points.TenantPointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.socket.ConnectionAges;
import io.sampo.grpc.call.GrpcHandlerDependencies;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.call.GrpcRouter;
import io.sampo.grpc.reflection.ReflectionService;
import io.sampo.grpc.services.CollectionsService;
import io.sampo.grpc.services.HealthService;
import io.sampo.grpc.services.PointsService;
import io.sampo.grpc.services.QueryService;
import io.sampo.grpc.services.SnapshotsService;
import io.sampo.grpc.transport.Http2Transport;
import io.sampo.proto.CollectionsGrpc;
import io.sampo.proto.HealthGrpc;
import io.sampo.proto.PointsGrpc;
import io.sampo.proto.QdrantGrpc;
import io.sampo.proto.QdrantOuterClass.HealthCheckReply;
import io.sampo.proto.SnapshotsGrpc;
import io.sampo.proto.StorageReadGrpc;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ServerBinding;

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

  /** Large headers of open calls may take the size of the memory budget divided by this. */
  private static final int HEADER_MEMORY_DIVISOR = 16;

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
      NodeApi api,
      ResponseMetricsRecorder responses,
      Supplier<CompletionStage<Boolean>> ready) {
    var router =
        new GrpcRouter(
            methods(settings, api, ready),
            new GrpcHandlerDependencies(
                system,
                settings.clientSecurity(),
                settings.maxMessageBytes(),
                nanoClock,
                responses,
                new RequestPlaces(settings.maxCalls()),
                settings.memory()));
    long headerBytes = settings.memory().limitBytes() / HEADER_MEMORY_DIVISOR;
    return new Http2Transport(
            system,
            headerBytes,
            new ConnectionAges(settings.maxConnectionAge()),
            router.compose(BearerScheme::normalize))
        .bind(settings.host(), settings.port(), settings.clientSecurity().tls());
  }

  /** Returns a handler for every method of every service. */
  static List<GrpcMethod> methods(
      GrpcSettings settings, NodeApi api, Supplier<CompletionStage<Boolean>> ready) {
    var names = SERVICES.stream().map(ServiceDescriptor::getName).collect(Collectors.toSet());
    var methods = new ArrayList<GrpcMethod>();
    methods.addAll(new CollectionsService(api.collections(), api.cluster()).methods());
    var restricted = new TenantPointsApi(api.points(), api.collections());
    methods.addAll(new PointsService(api.collections(), restricted).methods());
    methods.addAll(new QueryService(restricted).methods());
    methods.addAll(new SnapshotsService(api.snapshots()).methods());
    methods.add(healthCheck(settings));
    methods.addAll(new HealthService(names, ready).methods());
    methods.addAll(ReflectionService.methods(SERVICES));
    for (var method : StorageReadGrpc.getServiceDescriptor().getMethods()) {
      methods.add(unimplemented(method.getFullMethodName()));
    }
    return methods;
  }

  /** Returns the method of {@code qdrant.Qdrant}, which reports the server's name and version. */
  private static GrpcMethod healthCheck(GrpcSettings settings) {
    var reply =
        HealthCheckReply.newBuilder()
            .setTitle(settings.title())
            .setVersion(settings.version())
            .setCommit(settings.commit())
            .build();
    return GrpcMethod.unary(
        RequiredAccess.OPEN, QdrantGrpc.getHealthCheckMethod(), _ -> completedFuture(reply));
  }

  /** Returns a method that fails with UNIMPLEMENTED, without decoding its request. */
  private static GrpcMethod unimplemented(String name) {
    return new GrpcMethod.Unary<>(
        name,
        RequiredAccess.ANY,
        null,
        _ -> name,
        null,
        _ -> RejectedException.failed(new Rejection.NotImplemented(name)));
  }
}
