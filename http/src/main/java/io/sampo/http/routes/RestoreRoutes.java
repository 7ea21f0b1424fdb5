package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.api.backup.SnapshotsApi;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints that show and abort restores, which Qdrant does not have. */
public final class RestoreRoutes {
  private static final String ONE = "/collections/{collection_name}/restore";

  private RestoreRoutes() {}

  public static List<Route> of(SnapshotsApi snapshots) {
    return List.of(
        Route.withoutBody(
            RequiredAccess.READ_ALL,
            "GET",
            "/restores",
            _ -> RestResponseFactory.of(snapshots.restores().list())),
        Route.withoutBody(
            RequiredAccess.INSPECT, "GET", ONE, call -> get(snapshots.restores(), call)),
        Route.withoutBody(
            RequiredAccess.MANAGE, "DELETE", ONE, call -> abort(snapshots.restores(), call)));
  }

  private static CompletionStage<RestResponse> get(RestoresApi restores, RestCall call) {
    return RestResponseFactory.of(restores.get(RequestParamParser.collection(call), call.rights()));
  }

  private static CompletionStage<RestResponse> abort(RestoresApi restores, RestCall call) {
    return RestResponseFactory.bool(
        restores.abort(RequestParamParser.collection(call), RequestParamParser.timeout(call)));
  }
}
