package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.http.json.response.RestoreStatusWriter;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints that show and abort restores, which Qdrant does not have. */
public final class RestoreRoutes {
  private static final String ONE = "/collections/{collection_name}/restore";

  private RestoreRoutes() {}

  public static List<Route> of(SnapshotsApi snapshots) {
    return List.of(
        Route.withoutBody(
            RequiredAccess.READ_ALL, "GET", "/restores", _ -> list(snapshots.restores())),
        Route.withoutBody(
            RequiredAccess.INSPECT, "GET", ONE, call -> get(snapshots.restores(), call)),
        Route.withoutBody(
            RequiredAccess.MANAGE, "DELETE", ONE, call -> abort(snapshots.restores(), call)));
  }

  private static CompletionStage<RestResponse> list(RestoresApi restores) {
    var all = restores.list();
    return RestResponseFactory.now(out -> RestoreStatusWriter.list(all, out));
  }

  private static CompletionStage<RestResponse> get(RestoresApi restores, RestCall call) {
    var status = restores.get(RequestParamParser.collection(call));
    return RestResponseFactory.now(
        out -> RestoreStatusWriter.status(status, call.rights().isGlobal(), out));
  }

  private static CompletionStage<RestResponse> abort(RestoresApi restores, RestCall call) {
    return RestResponseFactory.bool(
        restores.abort(RequestParamParser.collection(call), RequestParamParser.timeout(call)));
  }
}
