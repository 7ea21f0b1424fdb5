package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.requests.SlowRequestLog;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.request.DiagnosticsRequestReader;
import io.sampo.http.json.response.DiagnosticsResponseWriter;
import io.sampo.http.json.response.MemoryReportWriter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The endpoints for memory and recall reports, logging, slow requests, stack traces and the audit
 * log.
 */
public final class DiagnosticRoutes {
  private static final int DEFAULT_SLOW_REQUESTS = 10;
  private static final Duration DEFAULT_AUDIT_TIMEOUT = Duration.ofSeconds(60);

  private final DiagnosticsApi diagnostics;
  private final SlowRequestLog slowRequests;

  private DiagnosticRoutes(DiagnosticsApi diagnostics, SlowRequestLog slowRequests) {
    this.diagnostics = diagnostics;
    this.slowRequests = slowRequests;
  }

  public static List<Route> of(DiagnosticsApi diagnostics, SlowRequestLog slowRequests) {
    var routes = new DiagnosticRoutes(diagnostics, slowRequests);
    return List.of(
        Route.withoutBody(
            RequiredAccess.READ, "GET", "/collections/{collection_name}/memory", routes::memory),
        Route.withoutBody(
            RequiredAccess.READ, "GET", "/collections/{collection_name}/recall", routes::recall),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", "/logger", _ -> routes.logger()),
        Route.withBody(RequiredAccess.MANAGE, "POST", "/logger", routes::updateLogger),
        Route.withoutBody(
            RequiredAccess.MANAGE, "GET", "/profiler/slow_requests", routes::slowRequests),
        Route.withoutBody(RequiredAccess.MANAGE, "GET", "/stacktrace", _ -> stackTraces()),
        Route.withBody(RequiredAccess.MANAGE, "POST", "/audit/logs", routes::auditEntries)
            .returningData(),
        Route.withoutBody(RequiredAccess.MANAGE, "GET", "/debugger", _ -> debugger()),
        Route.withoutBody(RequiredAccess.MANAGE, "PATCH", "/debugger", _ -> debugger()));
  }

  private CompletionStage<RestResponse> memory(RestCall call) {
    return RestResponseFactory.later(
        diagnostics.memory(RequestParamParser.collection(call)), MemoryReportWriter::write);
  }

  private CompletionStage<RestResponse> recall(RestCall call) {
    var reports = diagnostics.recall(RequestParamParser.collection(call));
    return RestResponseFactory.of(Map.of("searches", reports));
  }

  private CompletionStage<RestResponse> logger() {
    var logging = diagnostics.logging();
    return RestResponseFactory.now(
        out -> DiagnosticsResponseWriter.logger(logging.settings(), logging.file(), out));
  }

  private CompletionStage<RestResponse> updateLogger(RestCall call) {
    diagnostics
        .logging()
        .update(
            RequestBodyParser.read(call, (json, _) -> DiagnosticsRequestReader.loggerChange(json)));
    return RestResponseFactory.now(out -> out.writeBoolean(true));
  }

  private CompletionStage<RestResponse> slowRequests(RestCall call) {
    long limit = RequestParamParser.number(call, "limit", DEFAULT_SLOW_REQUESTS);
    var entries = slowRequests.slowest(call.query().getOrDefault("request", ""), limit);
    return RestResponseFactory.now(out -> DiagnosticsResponseWriter.slowRequests(entries, out));
  }

  private static CompletionStage<RestResponse> stackTraces() {
    var threads = Thread.getAllStackTraces();
    return RestResponseFactory.now(out -> DiagnosticsResponseWriter.stackTraces(threads, out));
  }

  private CompletionStage<RestResponse> auditEntries(RestCall call) {
    var timeout =
        Objects.requireNonNullElse(RequestParamParser.timeout(call), DEFAULT_AUDIT_TIMEOUT);
    var query = RequestBodyParser.read(call, DiagnosticsRequestReader::auditQuery);
    return diagnostics
        .auditEntries(query, timeout)
        .thenApply(found ->
            new RestResponse.Pages(
                JsonFragmentWriter.of(out -> DiagnosticsResponseWriter.auditEntries(found, out)),
                call.memory()));
  }

  private static CompletionStage<RestResponse> debugger() {
    return CompletableFuture.failedStage(
        new RejectedException(
            new Rejection.NotImplemented(
                "native profiling with Pyroscope (use JDK Flight Recorder instead)")));
  }
}
