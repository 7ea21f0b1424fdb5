package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.ANY;
import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.result;

import io.sampo.cluster.api.access.Permissions;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.monitoring.ClusterOverviewApi;
import io.sampo.http.json.JsonFragmentWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The endpoints that a dashboard polls. Qdrant has none of them. */
public record DashboardApiRoutes(ClusterOverviewApi api, boolean authRequired) {
  private static final int DEFAULT_EVENTS = 100;

  public List<Route> routes() {
    return List.of(
        Route.get(ANY, "/access", this::access),
        Route.get(ANY, "/cluster/overview", this::overview),
        Route.get(ANY, "/cluster/events", this::events),
        Route.get(READ_ALL, "/telemetry/history", this::history));
  }

  private CompletionStage<RestResponse> access(RestCall call) {
    return result(Permissions.of(call.rights(), authRequired));
  }

  private CompletionStage<RestResponse> overview(RestCall call) {
    return api.overview(call.rights()).thenApply(overview -> budgeted(call, overview));
  }

  private CompletionStage<RestResponse> events(RestCall call) {
    long limit = call.number("limit", DEFAULT_EVENTS);
    var events =
        api.events().stream()
            .filter(
                event -> call.rights().rejection(INSPECT, event.change().collection()).isEmpty())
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
