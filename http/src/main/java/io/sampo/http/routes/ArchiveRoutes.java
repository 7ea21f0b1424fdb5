package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.request.BackupRequestReader;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints for archived operations and restores to a moment, which Qdrant does not have. */
public final class ArchiveRoutes {
  private static final String MANY = "/archives";

  private final SnapshotsApi snapshots;

  private ArchiveRoutes(SnapshotsApi snapshots) {
    this.snapshots = snapshots;
  }

  public static List<Route> of(SnapshotsApi snapshots) {
    var routes = new ArchiveRoutes(snapshots);
    return List.of(
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", MANY, _ -> routes.list()),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", MANY + "/status", _ -> routes.status()),
        Route.withoutBody(RequiredAccess.MANAGE, "DELETE", MANY + "/{archive}", routes::delete),
        Route.withBody(RequiredAccess.MANAGE, "POST", "/restores", routes::restore));
  }

  private CompletionStage<RestResponse> list() {
    return RestResponseFactory.withWarnings(warnings -> snapshots.archives().list(warnings));
  }

  private CompletionStage<RestResponse> status() {
    return RestResponseFactory.later(snapshots.archives().status(), ApiJson::write);
  }

  private CompletionStage<RestResponse> delete(RestCall call) {
    return SnapshotRoutes.awaited(
        call,
        () -> RestResponseFactory.bool(snapshots.archives().delete(call.variable("archive"))));
  }

  private CompletionStage<RestResponse> restore(RestCall call) {
    var request = RequestBodyParser.read(call, (json, _) -> BackupRequestReader.moment(json));
    return SnapshotRoutes.awaited(
        call,
        () ->
            RestResponseFactory.withWarnings(warnings ->
                snapshots
                    .archives()
                    .restore(request.collection(), request.at(), request.name(), warnings)));
  }
}
