package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.http.json.response.TelemetryWriter;
import io.sampo.http.metrics.NodeMetricsRenderer;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code /telemetry} and {@code /metrics} endpoints. */
public final class TelemetryRoutes {
  private final TelemetryApi telemetry;
  private final String prefix;

  private TelemetryRoutes(TelemetryApi telemetry, String prefix) {
    this.telemetry = telemetry;
    this.prefix = prefix;
  }

  /** Returns the telemetry and metrics routes. All metric names start with {@code prefix}. */
  public static List<Route> of(TelemetryApi telemetry, String prefix) {
    var routes = new TelemetryRoutes(telemetry, prefix);
    return List.of(
        Route.withoutBody(RequiredAccess.ANY, "GET", "/telemetry", routes::telemetry),
        metricsOnly(telemetry, prefix));
  }

  /** Returns only the metrics route, for the dedicated metrics port. */
  public static Route metricsOnly(TelemetryApi telemetry, String prefix) {
    return Route.withoutBody(
        RequiredAccess.READ_ALL,
        "GET",
        "/metrics",
        new TelemetryRoutes(telemetry, prefix)::metrics);
  }

  private CompletionStage<RestResponse> telemetry(RestCall call) {
    int level = RequestParamParser.detailsLevel(call);
    var anonymity = TelemetryAnonymizationMode.of(RequestParamParser.bool(call, "anonymize"));
    boolean perCollection = RequestParamParser.bool(call, "per_collection");
    if (!call.rights().isGlobal()) {
      return RestResponseFactory.later(
          telemetry.view(true, RequestParamParser.timeout(call)),
          (view, out) ->
              TelemetryWriter.writeCollections(
                  view.restrictedTo(call.rights()::sees), level, anonymity, out));
    }
    return RestResponseFactory.later(
        telemetry.view(
            level >= TelemetryWriter.COLLECTIONS_LEVEL, RequestParamParser.timeout(call)),
        (view, out) -> TelemetryWriter.write(view, level, anonymity, perCollection, out));
  }

  private CompletionStage<RestResponse> metrics(RestCall call) {
    var anonymity = TelemetryAnonymizationMode.of(RequestParamParser.bool(call, "anonymize"));
    boolean perCollection = RequestParamParser.bool(call, "per_collection");
    return telemetry
        .view(true, RequestParamParser.timeout(call))
        .thenCompose(view ->
            telemetry
                .own(view, anonymity)
                .thenApply(own ->
                    new RestResponse.Text(
                        200,
                        NodeMetricsRenderer.of(view, anonymity, perCollection, prefix) + own)));
  }
}
