package io.sampo.grpc.services;

import io.grpc.Status;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.proto.HealthCheck.HealthCheckRequest;
import io.sampo.proto.HealthCheck.HealthCheckResponse;
import io.sampo.proto.HealthCheck.HealthCheckResponse.ServingStatus;
import io.sampo.proto.HealthGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The {@code grpc.health.v1.Health} service. Every service is SERVING exactly when {@code /readyz}
 * reports the node as ready. The empty service name means the whole server.
 *
 * @param services the known service names
 * @param ready reports whether the node is ready
 */
public record HealthService(Set<String> services, Supplier<CompletionStage<Boolean>> ready) {
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(500);

  /** Returns the Check and Watch methods. */
  public List<GrpcMethod> methods() {
    return List.of(
        GrpcMethod.unary(
            RequiredAccess.OPEN, HealthGrpc.getCheckMethod(), call -> check(call.message())),
        new GrpcMethod.Streaming<>(
            HealthGrpc.getWatchMethod().getFullMethodName(),
            RequiredAccess.OPEN,
            HealthCheckRequest.parser(),
            this::watch));
  }

  private CompletionStage<HealthCheckResponse> check(HealthCheckRequest request) {
    if (!isKnown(request)) {
      return CompletableFuture.failedFuture(
          new GrpcServiceException(
              Status.NOT_FOUND.withDescription("unknown service " + request.getService())));
    }
    return current();
  }

  private CompletionStage<HealthCheckResponse> current() {
    return ready
        .get()
        .thenApply(is -> status(is ? ServingStatus.SERVING : ServingStatus.NOT_SERVING));
  }

  /** Sends the status at once, and again whenever it changes. */
  private Source<HealthCheckResponse, NotUsed> watch(Source<HealthCheckRequest, NotUsed> requests) {
    return requests
        .take(1)
        .flatMapConcat(request ->
            isKnown(request) ? changes() : Source.single(status(ServingStatus.SERVICE_UNKNOWN)))
        .concat(Source.maybe());
  }

  private Source<HealthCheckResponse, NotUsed> changes() {
    return Source.repeat(NotUsed.getInstance())
        .throttle(1, WATCH_INTERVAL)
        .mapAsync(1, _ -> current())
        .dropRepeated();
  }

  private boolean isKnown(HealthCheckRequest request) {
    return request.getService().isEmpty() || services.contains(request.getService());
  }

  private static HealthCheckResponse status(ServingStatus status) {
    return HealthCheckResponse.newBuilder().setStatus(status).build();
  }
}
