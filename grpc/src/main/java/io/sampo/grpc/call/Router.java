package io.sampo.grpc.call;

import io.grpc.Status;
import io.sampo.cluster.access.Access;
import io.sampo.cluster.access.Entrance;
import io.sampo.cluster.access.Rights;
import io.sampo.cluster.access.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Authenticates a request and dispatches it to the gRPC method of its path. */
public final class Router implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private final Map<String, Served> methods = new HashMap<>();
  private final Entrance entrance;
  private final Wire wire;

  private record Served(Access access, Endpoint endpoint) {}

  public Router(List<Method> methods, Entrance entrance, Wire wire) {
    this.entrance = entrance;
    this.wire = wire;
    for (var method : methods) {
      var served = new Served(method.access(), endpoint(method));
      if (this.methods.put("/" + method.name(), served) != null) {
        throw new IllegalArgumentException("duplicate gRPC method: " + method.name());
      }
    }
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) {
    String path = request.getUri().path();
    var method = methods.get(path);
    if (method != null && method.access() == Access.OPEN) {
      return method.endpoint().answer(request, Rights.ALL).exceptionally(Wire::failed);
    }
    return entrance
        .judge(
            request.getHeader("api-key").map(HttpHeader::value),
            request.getHeader("authorization").map(HttpHeader::value))
        .thenCompose(
            verdict ->
                switch (verdict) {
                  case Verdict.Unknown(var text) -> fail(request, Status.UNAUTHENTICATED, text);
                  case Verdict.Rejected(var text) -> fail(request, Status.PERMISSION_DENIED, text);
                  case Verdict.LookupFailed(var failure) -> fail(request, failure);
                  case Verdict.Admitted(var rights) ->
                      method == null
                          ? fail(request, Status.UNIMPLEMENTED, "there is no method " + path)
                          : method.endpoint().answer(request, rights).exceptionally(Wire::failed);
                });
  }

  private CompletionStage<HttpResponse> fail(HttpRequest request, Status status, String text) {
    return fail(request, new GrpcServiceException(status.withDescription(text)));
  }

  private CompletionStage<HttpResponse> fail(HttpRequest request, Throwable failure) {
    request.discardEntityBytes(wire.system());
    var response = Wire.failed(failure);
    wire.audit(request, Wire.status(response), null);
    return CompletableFuture.completedFuture(response);
  }

  private Endpoint endpoint(Method method) {
    return switch (method) {
      case Method.Unary<?, ?> unary -> new UnaryEndpoint<>(unary, wire);
      case Method.Streaming<?, ?> streaming -> new StreamEndpoint<>(streaming, wire);
    };
  }
}
