package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.object;

import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.api.monitoring.TelemetryApi;
import io.sampo.http.json.response.TelemetryWriter;
import io.sampo.http.metrics.NodeMetricsRenderer;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code /telemetry} and {@code /metrics} endpoints. */
public record TelemetryRoutes(TelemetryApi telemetry, String prefix) {

  /** Returns the telemetry and metrics routes. All metric names start with {@code prefix}. */
  public List<Route> routes() {
    return List.of(Route.get(ANY, "/telemetry", this::telemetry), metricsOnly());
  }

  /** Returns only the metrics route, for the dedicated metrics port. */
  public Route metricsOnly() {
    return Route.get(READ_ALL, "/metrics", this::metrics);
  }

  private CompletionStage<RestResponse> telemetry(RestCall call) {
    int level = call.detailsLevel();
    var anonymity = TelemetryAnonymizationMode.of(call.bool("anonymize"));
    boolean perCollection = call.bool("per_collection");
    if (!call.rights().isGlobal()) {
      return object(
          telemetry.view(true, call.timeout()),
          (view, all) ->
              new TelemetryWriter(view, level, anonymity, false)
                  .writeCollections(call.rights()::sees, all));
    }
    return object(
        telemetry.view(level >= TelemetryWriter.COLLECTIONS_LEVEL, call.timeout()),
        (view, all) -> new TelemetryWriter(view, level, anonymity, perCollection).write(all));
  }

  private CompletionStage<RestResponse> metrics(RestCall call) {
    var anonymity = TelemetryAnonymizationMode.of(call.bool("anonymize"));
    boolean perCollection = call.bool("per_collection");
    return telemetry
        .view(true, call.timeout())
        .thenCompose(view -> {
          var text =
              NodeMetricsRenderer.of(
                  view, telemetry.readProcess(), anonymity, perCollection, prefix);
          return telemetry
              .own(view, anonymity)
              .thenApply(own -> new RestResponse.Text(200, text + own));
        });
  }
}
