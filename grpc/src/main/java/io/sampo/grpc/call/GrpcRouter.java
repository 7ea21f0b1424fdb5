package io.sampo.grpc.call;

import static io.sampo.cluster.socket.Requests.clientOf;
import static io.sampo.cluster.socket.Requests.headersOf;

import io.grpc.Status;
import io.sampo.cluster.api.access.AuthResult;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Authenticates a request and dispatches it to the gRPC method of its path. */
public final class GrpcRouter implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private final Map<String, RegisteredMethod> methods = new HashMap<>();
  private final ClientSecuritySettings security;
  private final GrpcHandlerDependencies context;

  private record RegisteredMethod(RequiredAccess access, GrpcCallHandler endpoint) {}

  public GrpcRouter(
      List<GrpcMethod> methods, ClientSecuritySettings security, GrpcHandlerDependencies context) {
    this.security = security;
    this.context = context;
    for (var method : methods) {
      var served = new RegisteredMethod(method.access(), endpoint(method));
      if (this.methods.put("/" + method.name(), served) != null) {
        throw new IllegalArgumentException("duplicate gRPC method: " + method.name());
      }
    }
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) {
    String path = request.getUri().path();
    var method = methods.get(path);
    boolean isOpen = method != null && method.access() == RequiredAccess.OPEN;
    var refusal = security.keyless().refusal(clientOf(request), headersOf(request), isOpen);
    if (refusal.isPresent()) {
      var result = new AuthResult.Rejected(refusal.get());
      return route(method, CallAudit.begin(request, security, result), result);
    }
    if (method != null && isOpen) {
      return dispatch(method, request, Grant.OPEN);
    }
    return security
        .authenticate(
            request.getHeader("api-key").map(HttpHeader::value),
            request.getHeader("authorization").map(HttpHeader::value))
        .thenCompose(result -> route(method, CallAudit.begin(request, security, result), result));
  }

  private CompletionStage<HttpResponse> route(
      @Nullable RegisteredMethod method, HttpRequest request, AuthResult result) {
    return switch (result) {
      case AuthResult.Unauthenticated(var text) -> fail(request, Status.UNAUTHENTICATED, text);
      case AuthResult.Rejected(var text) -> fail(request, Status.PERMISSION_DENIED, text);
      case AuthResult.LookupFailed(var failure) -> fail(request, failure);
      case AuthResult.Authenticated(var rights, var subject) ->
          method == null
              ? fail(request, Status.UNIMPLEMENTED, "there is no method " + request.getUri().path())
              : dispatch(
                  method, CallInference.withSubject(request, subject), grant(request, rights));
    };
  }

  private Grant grant(HttpRequest request, Rights rights) {
    return security.grant(
        rights,
        request.getHeader("api-key").map(HttpHeader::value),
        request.getHeader("authorization").map(HttpHeader::value),
        context.clock());
  }

  /**
   * Calls the method's handler. If the handler fails before reading the request, as it does for an
   * unsupported encoding, builds the error response.
   */
  private CompletionStage<HttpResponse> dispatch(
      RegisteredMethod method, HttpRequest request, Grant grant) {
    return method
        .endpoint()
        .handle(request, grant)
        .exceptionallyCompose(failure -> fail(request, failure));
  }

  private CompletionStage<HttpResponse> fail(HttpRequest request, Status status, String text) {
    return fail(request, new GrpcServiceException(status.withDescription(text)));
  }

  private CompletionStage<HttpResponse> fail(HttpRequest request, Throwable failure) {
    var response = GrpcHandlerDependencies.errorResponse(failure);
    CallAudit.of(request).finish(null, GrpcHandlerDependencies.status(response));
    return UnreadRequestBodyDiscarder.discard(request, context).thenApply(_ -> response);
  }

  private GrpcCallHandler endpoint(GrpcMethod method) {
    return switch (method) {
      case GrpcMethod.Unary<?, ?> unary -> new UnaryCallHandler<>(unary, context);
      case GrpcMethod.Streaming<?, ?> streaming -> new StreamingCallHandler<>(streaming, context);
    };
  }
}
