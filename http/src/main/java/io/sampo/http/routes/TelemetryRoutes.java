package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.telemetry.Anonymity;
import io.sampo.cluster.telemetry.NodeTelemetry;
import io.sampo.http.json.TelemetryWriter;
import io.sampo.http.metrics.MetricsText;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code /telemetry} and {@code /metrics} endpoints. */
public final class TelemetryRoutes {
  private final NodeTelemetry telemetry;
  private final String prefix;

  private TelemetryRoutes(NodeTelemetry telemetry, String prefix) {
    this.telemetry = telemetry;
    this.prefix = prefix;
  }

  /**
   * Returns both routes.
   *
   * @param prefix prefix of all metric names
   */
  public static List<Route> of(NodeTelemetry telemetry, String prefix) {
    var routes = new TelemetryRoutes(telemetry, prefix);
    return List.of(
        Route.bare(Access.ANY, "GET", "/telemetry", routes::telemetry),
        metricsOnly(telemetry, prefix));
  }

  /** Returns only the metrics route, for the dedicated metrics port. */
  public static Route metricsOnly(NodeTelemetry telemetry, String prefix) {
    return Route.bare(
        Access.READ_ALL, "GET", "/metrics", new TelemetryRoutes(telemetry, prefix)::metrics);
  }

  private CompletionStage<Answer> telemetry(Call call) {
    int level = Params.detailsLevel(call);
    var anonymity = Anonymity.of(Params.bool(call, "anonymize"));
    boolean perCollection = Params.bool(call, "per_collection");
    if (!call.rights().isGlobal()) {
      return Answers.later(
          telemetry.view(true, Params.timeout(call)),
          (view, out) ->
              TelemetryWriter.writeCollections(
                  view.restrictedTo(call.rights()::sees), level, anonymity, out));
    }
    return Answers.later(
        telemetry.view(level >= TelemetryWriter.COLLECTIONS_LEVEL, Params.timeout(call)),
        (view, out) -> TelemetryWriter.write(view, level, anonymity, perCollection, out));
  }

  private CompletionStage<Answer> metrics(Call call) {
    var anonymity = Anonymity.of(Params.bool(call, "anonymize"));
    boolean perCollection = Params.bool(call, "per_collection");
    return telemetry
        .view(true, Params.timeout(call))
        .thenApply(
            view ->
                new Answer.Text(
                    200,
                    MetricsText.of(view, anonymity, perCollection, prefix)
                        + telemetry.own(view, anonymity)));
  }
}
