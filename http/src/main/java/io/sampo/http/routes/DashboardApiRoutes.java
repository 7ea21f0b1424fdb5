package io.sampo.http.routes;

import io.sampo.cluster.api.access.Permissions;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.http.json.JsonFragmentWriter;
import java.util.List;
import java.util.Map;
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
    return RestResponseFactory.of(Permissions.of(call.rights(), authRequired));
  }

  private CompletionStage<RestResponse> overview(RestCall call) {
    return api.overview(call.rights()).thenApply(overview -> budgeted(call, overview));
  }

  private CompletionStage<RestResponse> events(RestCall call) {
    long limit = RequestParamParser.number(call, "limit", DEFAULT_EVENTS);
    var events =
        api.events().stream()
            .filter(event ->
                call.rights()
                    .rejection(RequiredAccess.INSPECT, event.change().collection())
                    .isEmpty())
            .limit(limit)
            .toList();
    return CompletableFuture.completedStage(budgeted(call, Map.of("events", events)));
  }

  private CompletionStage<RestResponse> history(RestCall call) {
    return api.history().thenApply(history -> budgeted(call, history));
  }

  /** Returns a response whose serialized JSON counts against the request's memory reservation. */
  private static RestResponse budgeted(RestCall call, Object result) {
    return new RestResponse.Pages(
        JsonFragmentWriter.of(out -> ApiJson.write(result, out)), call.memory());
  }
}
