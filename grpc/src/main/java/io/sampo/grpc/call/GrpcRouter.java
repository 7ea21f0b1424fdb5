package io.sampo.grpc.call;

import static io.sampo.cluster.socket.Requests.clientOf;
import static io.sampo.cluster.socket.Requests.headersOf;

import io.grpc.Status;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.AuthResult;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.GrpcCallHandler.Caller;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.grpc.GrpcServiceException;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Authenticates a request and dispatches it to the gRPC method of its path. */
public final class GrpcRouter implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private static final Caller ANYONE = new Caller(Grant.OPEN, RequestAudit.NONE, null);

  private final Map<String, GrpcCallHandler> handlers = new HashMap<>();
  private final GrpcHandlerDependencies context;

  public GrpcRouter(List<GrpcMethod> methods, GrpcHandlerDependencies context) {
    this.context = context;
    for (var method : methods) {
      if (handlers.put("/" + method.name(), endpoint(method)) != null) {
        throw new IllegalArgumentException("duplicate gRPC method: " + method.name());
      }
    }
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) {
    var handler = handlers.get(request.getUri().path());
    boolean isOpen = handler != null && handler.method().access() == RequiredAccess.OPEN;
    var security = context.security();
    var refusal = security.keyless().refusal(clientOf(request), headersOf(request), isOpen);
    if (refusal.isPresent()) {
      return route(handler, request, new AuthResult.Rejected(refusal.get()));
    }
    if (handler != null && isOpen) {
      return dispatch(handler, request, ANYONE);
    }

    return security
        .authenticate(headersOf(request))
        .thenCompose(result -> route(handler, request, result));
  }

  private CompletionStage<HttpResponse> route(
      @Nullable GrpcCallHandler handler, HttpRequest request, AuthResult result) {
    var audit = RequestAudit.begin(context.security(), result, () -> describe(request));
    return switch (result) {
      case AuthResult.Unauthenticated(var text) ->
          fail(request, audit, Status.UNAUTHENTICATED, text);
      case AuthResult.Rejected(var text) -> fail(request, audit, Status.PERMISSION_DENIED, text);
      case AuthResult.LookupFailed(var failure) -> fail(request, audit, failure);
      case AuthResult.Authenticated(var rights, var subject) -> {
        if (handler == null) {
          yield fail(
              request,
              audit,
              Status.UNIMPLEMENTED,
              "there is no method " + request.getUri().path());
        }
        var grant = context.security().grant(rights, headersOf(request), context.clock());
        yield dispatch(handler, request, new Caller(grant, audit, subject));
      }
    };
  }

  private static AuditEvent.Request describe(HttpRequest request) {
    var path = request.getUri().path();
    return new AuditEvent.Request(path, path, Optional.of(clientOf(request)), headersOf(request));
  }

  /**
   * Calls the method's handler. If the handler fails before reading the request, as it does for an
   * unsupported encoding, builds the error response.
   */
  private CompletionStage<HttpResponse> dispatch(
      GrpcCallHandler handler, HttpRequest request, Caller caller) {
    return handler
        .handle(request, caller)
        .exceptionallyCompose(failure -> fail(request, caller.audit(), failure));
  }

  private CompletionStage<HttpResponse> fail(
      HttpRequest request, RequestAudit audit, Status status, String text) {
    return fail(request, audit, new GrpcServiceException(status.withDescription(text)));
  }

  private CompletionStage<HttpResponse> fail(
      HttpRequest request, RequestAudit audit, Throwable failure) {
    var response = GrpcHandlerDependencies.errorResponse(failure);
    audit.finish(null, GrpcHandlerDependencies.status(response));
    return UnreadRequestBodyDiscarder.discard(request, context).thenApply(_ -> response);
  }

  private GrpcCallHandler endpoint(GrpcMethod method) {
    return switch (method) {
      case GrpcMethod.Unary<?, ?> unary -> new UnaryCallHandler<>(unary, context);
      case GrpcMethod.Streaming<?, ?> streaming -> new StreamingCallHandler<>(streaming, context);
    };
  }
}
