package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.http.json.response.ClusterOverviewJsonWriter;
import io.sampo.http.json.response.EventAndRequestHistoryWriter;
import io.sampo.http.json.response.PermissionsJsonWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The endpoints that a dashboard polls. Qdrant has none of them. */
public final class DashboardApiRoutes {
  private static final int DEFAULT_EVENTS = 100;

  private final ClusterOverviewApi api;
  private final boolean authRequired;

  private DashboardApiRoutes(ClusterOverviewApi api, boolean authRequired) {
    this.api = api;
    this.authRequired = authRequired;
  }

  public static List<Route> of(ClusterOverviewApi api, boolean authRequired) {
    var routes = new DashboardApiRoutes(api, authRequired);
    return List.of(
        Route.withoutBody(RequiredAccess.ANY, "GET", "/access", routes::access),
        Route.withoutBody(RequiredAccess.ANY, "GET", "/cluster/overview", routes::overview),
        Route.withoutBody(RequiredAccess.ANY, "GET", "/cluster/events", routes::events),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", "/telemetry/history", routes::history));
  }

  private CompletionStage<RestResponse> access(RestCall call) {
    return RestResponseFactory.now(
        out -> PermissionsJsonWriter.write(call.rights(), authRequired, out));
  }

  private CompletionStage<RestResponse> overview(RestCall call) {
    return api.overview()
        .thenApply(
            overview ->
                budgeted(
                    call, out -> ClusterOverviewJsonWriter.write(overview, call.rights(), out)));
  }

  private CompletionStage<RestResponse> events(RestCall call) {
    long limit = RequestParamParser.number(call, "limit", DEFAULT_EVENTS);
    var events =
        api.events().stream()
            .filter(
                event ->
                    call.rights()
                        .rejection(RequiredAccess.INSPECT, event.change().collection())
                        .isEmpty())
            .limit(limit)
            .toList();
    return CompletableFuture.completedStage(
        budgeted(call, out -> EventAndRequestHistoryWriter.events(events, out)));
  }

  private CompletionStage<RestResponse> history(RestCall call) {
    return api.history()
        .thenApply(
            history -> budgeted(call, out -> EventAndRequestHistoryWriter.history(history, out)));
  }

  /** Returns a response whose serialized JSON counts against the request's memory reservation. */
  private static RestResponse budgeted(RestCall call, JsonValueWriter result) {
    return new RestResponse.Pages(JsonFragmentWriter.of(result), call.memory());
  }
}
