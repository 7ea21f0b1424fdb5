package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.request.BackupRequestReader;
import io.sampo.http.json.request.BackupRequestReader.RestoreRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The backup endpoints, which Qdrant does not have. */
public final class BackupRoutes {
  private static final String MANY = "/backups";
  private static final String ONE = MANY + "/{backup_name}";
  private static final String SCHEDULES = MANY + "/schedules";
  private static final String SCHEDULE = SCHEDULES + "/{schedule_name}";

  private final SnapshotsApi snapshots;

  private BackupRoutes(SnapshotsApi snapshots) {
    this.snapshots = snapshots;
  }

  public static List<Route> of(SnapshotsApi snapshots) {
    var routes = new BackupRoutes(snapshots);
    return List.of(
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", MANY, _ -> routes.list()),
        Route.withBody(RequiredAccess.MANAGE, "POST", MANY, routes::create),
        Route.withBody(RequiredAccess.MANAGE, "POST", ONE + "/restore", routes::restore),
        Route.withoutBody(RequiredAccess.MANAGE, "DELETE", ONE, routes::delete),
        Route.withoutBody(RequiredAccess.MANAGE, "POST", ONE + "/verify", routes::verify),
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", SCHEDULES, _ -> routes.listSchedules()),
        Route.withBody(RequiredAccess.MANAGE, "PUT", SCHEDULE, routes::putSchedule),
        Route.withoutBody(RequiredAccess.MANAGE, "DELETE", SCHEDULE, routes::deleteSchedule));
  }

  private CompletionStage<RestResponse> list() {
    return RestResponseFactory.withWarnings(warnings -> snapshots.backups().list(warnings));
  }

  private CompletionStage<RestResponse> create(RestCall call) {
    var wanted = collections(call);
    return SnapshotRoutes.awaited(
        call, () -> RestResponseFactory.later(snapshots.backups().create(wanted), ApiJson::write));
  }

  private CompletionStage<RestResponse> restore(RestCall call) {
    var wanted =
        call.body().length == 0
            ? new RestoreRequest(List.of(), null)
            : RequestBodyParser.read(call, (json, _) -> BackupRequestReader.restore(json));
    return SnapshotRoutes.awaited(
        call,
        () ->
            RestResponseFactory.withWarnings(warnings ->
                snapshots
                    .backups()
                    .restore(name(call), wanted.collections(), wanted.copy(), warnings)));
  }

  private CompletionStage<RestResponse> delete(RestCall call) {
    return SnapshotRoutes.awaited(
        call, () -> RestResponseFactory.bool(snapshots.backups().delete(name(call))));
  }

  private CompletionStage<RestResponse> verify(RestCall call) {
    return RestResponseFactory.later(snapshots.backups().verify(name(call)), ApiJson::write);
  }

  private CompletionStage<RestResponse> listSchedules() {
    return RestResponseFactory.of(snapshots.backups().schedules().list());
  }

  private CompletionStage<RestResponse> putSchedule(RestCall call) {
    var schedule = RequestBodyParser.read(call, (json, _) -> BackupRequestReader.schedule(json));
    return RestResponseFactory.bool(
        snapshots.backups().schedules().put(call.variable("schedule_name"), schedule));
  }

  private CompletionStage<RestResponse> deleteSchedule(RestCall call) {
    return RestResponseFactory.bool(
        snapshots.backups().schedules().delete(call.variable("schedule_name")));
  }

  /** Reads the requested collections. An empty body means all collections. */
  private static List<String> collections(RestCall call) {
    return call.body().length == 0
        ? List.of()
        : RequestBodyParser.read(call, (json, _) -> BackupRequestReader.collections(json));
  }

  private static String name(RestCall call) {
    return call.variable("backup_name");
  }
}
