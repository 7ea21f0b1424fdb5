package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.awaited;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.result;
import static io.sampo.http.routes.RestResponseFactory.withWarnings;

import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.http.json.request.BackupRequestReader;
import io.sampo.http.json.request.BackupRequestReader.RestoreRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints for backups, archives and running restores, which Qdrant does not have. */
public record BackupRoutes(SnapshotsApi api) {
  private static final String BACKUP = "/backups/{backup_name}";
  private static final String SCHEDULE = "/backups/schedules/{schedule_name}";
  private static final String RESTORE = "/collections/{collection_name}/restore";

  public List<Route> routes() {
    return List.of(
        Route.get(READ_ALL, "/backups", _ -> withWarnings(api.backups()::list)),
        Route.withBody(MANAGE, "POST", "/backups", this::create),
        Route.withBody(MANAGE, "POST", BACKUP + "/restore", this::restore),
        Route.withoutBody(
            MANAGE,
            "DELETE",
            BACKUP,
            call -> awaited(call, () -> bool(api.backups().delete(backup(call))))),
        Route.withoutBody(
            MANAGE, "POST", BACKUP + "/verify", call -> later(api.backups().verify(backup(call)))),
        Route.get(READ_ALL, "/backups/schedules", _ -> result(api.backups().schedules().list())),
        Route.withBody(MANAGE, "PUT", SCHEDULE, this::putSchedule),
        Route.withoutBody(
            MANAGE,
            "DELETE",
            SCHEDULE,
            call -> bool(api.backups().schedules().delete(call.variable("schedule_name")))),
        Route.get(READ_ALL, "/restores", _ -> result(api.restores().list())),
        Route.get(
            INSPECT, RESTORE, call -> result(api.restores().get(call.collection(), call.rights()))),
        Route.withoutBody(
            MANAGE,
            "DELETE",
            RESTORE,
            call -> bool(api.restores().abort(call.collection(), call.timeout()))),
        Route.get(READ_ALL, "/archives", _ -> withWarnings(api.archives()::list)),
        Route.get(READ_ALL, "/archives/status", _ -> later(api.archives().status())),
        Route.withoutBody(
            MANAGE,
            "DELETE",
            "/archives/{archive}",
            call -> awaited(call, () -> bool(api.archives().delete(call.variable("archive"))))),
        Route.withBody(MANAGE, "POST", "/restores", this::restoreMoment));
  }

  /** An empty body means all collections. */
  private CompletionStage<RestResponse> create(RestCall call) {
    var wanted =
        call.body().length == 0 ? List.<String>of() : call.body(BackupRequestReader::collections);
    return awaited(call, () -> later(api.backups().create(wanted)));
  }

  private CompletionStage<RestResponse> restore(RestCall call) {
    var wanted =
        call.body().length == 0
            ? new RestoreRequest(List.of(), null)
            : call.body(BackupRequestReader::restore);
    return awaited(
        call,
        () ->
            withWarnings(warn ->
                api.backups().restore(backup(call), wanted.collections(), wanted.copy(), warn)));
  }

  private CompletionStage<RestResponse> putSchedule(RestCall call) {
    var schedule = call.body(BackupRequestReader::schedule);
    return bool(api.backups().schedules().put(call.variable("schedule_name"), schedule));
  }

  private CompletionStage<RestResponse> restoreMoment(RestCall call) {
    var wanted = call.body(BackupRequestReader::moment);
    return awaited(
        call,
        () ->
            withWarnings(warn ->
                api.archives().restore(wanted.collection(), wanted.at(), wanted.name(), warn)));
  }

  private static String backup(RestCall call) {
    return call.variable("backup_name");
  }
}
