package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.notImplemented;
import static io.sampo.http.routes.RestResponseFactory.now;
import static io.sampo.http.routes.RestResponseFactory.object;
import static io.sampo.http.routes.RestResponseFactory.result;

import io.sampo.cluster.api.monitoring.DiagnosticsApi;
import io.sampo.cluster.api.requests.SlowRequestLog;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.request.DiagnosticsRequestReader;
import io.sampo.http.json.response.DiagnosticsResponseWriter;
import io.sampo.http.json.response.MemoryReportWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/**
 * The endpoints for memory and recall reports, logging, slow requests, stack traces and the audit
 * log.
 */
public record DiagnosticRoutes(DiagnosticsApi diagnostics, SlowRequestLog slowRequests) {
  private static final int DEFAULT_SLOW_REQUESTS = 10;
  private static final Duration DEFAULT_AUDIT_TIMEOUT = Duration.ofSeconds(60);

  public List<Route> routes() {
    var debugger =
        notImplemented("native profiling with Pyroscope (use JDK Flight Recorder instead)");
    return List.of(
        Route.get(
            READ,
            "/collections/{collection_name}/memory",
            call -> object(diagnostics.memory(call.collection()), MemoryReportWriter::write)),
        Route.get(
            READ,
            "/collections/{collection_name}/recall",
            call -> result(Map.of("searches", diagnostics.recall(call.collection())))),
        Route.get(READ_ALL, "/logger", _ -> logger()),
        Route.withBody(MANAGE, "POST", "/logger", this::updateLogger),
        Route.get(MANAGE, "/profiler/slow_requests", this::slowRequests),
        Route.get(MANAGE, "/stacktrace", _ -> stackTraces()),
        Route.withBody(MANAGE, "POST", "/audit/logs", this::auditEntries).returningData(),
        Route.get(MANAGE, "/debugger", debugger),
        Route.withoutBody(MANAGE, "PATCH", "/debugger", debugger));
  }

  private CompletionStage<RestResponse> logger() {
    var logging = diagnostics.logging();
    return object(all -> DiagnosticsResponseWriter.logger(logging.settings(), logging.file(), all));
  }

  private CompletionStage<RestResponse> updateLogger(RestCall call) {
    diagnostics.logging().update(call.body(DiagnosticsRequestReader::loggerChange));
    return now(out -> out.writeBoolean(true));
  }

  private CompletionStage<RestResponse> slowRequests(RestCall call) {
    long limit = call.number("limit", DEFAULT_SLOW_REQUESTS);
    var entries = slowRequests.slowest(call.query().getOrDefault("request", ""), limit);
    return object(all -> DiagnosticsResponseWriter.slowRequests(entries, all));
  }

  private static CompletionStage<RestResponse> stackTraces() {
    var threads = Thread.getAllStackTraces();
    return now(out -> DiagnosticsResponseWriter.stackTraces(threads, out));
  }

  private CompletionStage<RestResponse> auditEntries(RestCall call) {
    var timeout = Objects.requireNonNullElse(call.timeout(), DEFAULT_AUDIT_TIMEOUT);
    var query = call.body(DiagnosticsRequestReader::auditQuery);
    return diagnostics
        .auditEntries(query, timeout)
        .thenApply(found ->
            new RestResponse.Pages(
                JsonFragmentWriter.of(out -> DiagnosticsResponseWriter.auditEntries(found, out)),
                call.memory()));
  }
}
