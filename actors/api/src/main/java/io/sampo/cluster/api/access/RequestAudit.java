package io.sampo.cluster.api.access;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects what the audit log records of one REST or gRPC request. Thread-safe. */
public final class RequestAudit {
  /** Records nothing. */
  public static final RequestAudit NONE = new RequestAudit(AuditLog.NONE, null, null, null);

  /** Monitoring polls these routes, so only their failed authentications are recorded. */
  private static final Set<String> SCRAPES =
      Set.of("GET /metrics", "GET /telemetry", "GET /telemetry/history", "GET /cluster/telemetry");

  private final AuditLog log;
  private final AuditEvent.@Nullable Request request;

  /** Null if the client was not authenticated. */
  private final @Nullable Client client;

  private final Set<String> methods = new CopyOnWriteArraySet<>();
  private volatile @Nullable String denial;

  private record Client(String authType, Rights rights) {}

  private RequestAudit(
      AuditLog log,
      AuditEvent.@Nullable Request request,
      @Nullable Client client,
      @Nullable String denial) {
    this.log = log;
    this.request = request;
    this.client = client;
    this.denial = denial;
  }

  /**
   * Begins the audit of a request.
   *
   * @param result {@code null} for a request that needs no authentication
   * @param describe called only if auditing is on
   */
  public static RequestAudit begin(
      ClientSecuritySettings security,
      @Nullable AuthResult result,
      Supplier<AuditEvent.Request> describe) {
    var log = security.audit();
    if (!log.isKept()) {
      return NONE;
    }
    var request = describe.get();
    return switch (result) {
      case null -> new RequestAudit(log, request, null, null);
      case AuthResult.Authenticated(var rights, _) ->
          SCRAPES.contains(request.operation())
              ? NONE
              : new RequestAudit(
                  log,
                  request,
                  new Client(security.keys().authType(request.headers()), rights),
                  null);
      case AuthResult.Unauthenticated(var text) ->
          new RequestAudit(log, request, null, "Unauthorized: " + text);
      case AuthResult.Rejected(var text) ->
          new RequestAudit(log, request, null, "Forbidden: " + text);
      case AuthResult.LookupFailed(var failure) ->
          new RequestAudit(
              log, request, null, "Storage error: " + Futures.cause(failure).getMessage());
    };
  }

  /** Notes an update in the request's body. */
  public void add(UpdateRequest update) {
    if (request != null) {
      methods.add(AuditMethods.of(update));
    }
  }

  /** Notes the request's failure, which counts as a denial only if access was refused. */
  public void fail(Throwable failure) {
    if (client == null) {
      return;
    }
    var cause = Futures.cause(failure);
    if (cause instanceof AccessLostException) {
      denial = cause.getMessage();
    } else if (cause instanceof RejectedException rejected
        && rejected.rejection() instanceof Rejection.Forbidden forbidden) {
      denial = forbidden.text();
    }
  }

  /** Writes one line, or for a batch of updates one per kind of update. */
  public void finish(@Nullable String collection, int status) {
    if (request == null) {
      return;
    }
    if (client == null) {
      log.record(new AuditEvent(request, null, "None", collection, Set.of(), status, denial));
      return;
    }
    var keys = Optional.ofNullable(collection).flatMap(client.rights()::shardKeys).orElse(Set.of());
    for (var method : methods.isEmpty() ? Set.of(AuditMethods.of(request.operation())) : methods) {
      log.record(
          new AuditEvent(request, method, client.authType(), collection, keys, status, denial));
    }
  }
}
