package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.http.json.PartialReader;
import io.sampo.http.json.SnapshotWriter;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The backup endpoints, which Qdrant does not have. */
public final class BackupRoutes {
  private static final String MANY = "/backups";
  private static final String ONE = MANY + "/{backup_name}";

  private final SnapshotsApi snapshots;

  private BackupRoutes(SnapshotsApi snapshots) {
    this.snapshots = snapshots;
  }

  public static List<Route> of(SnapshotsApi snapshots) {
    var routes = new BackupRoutes(snapshots);
    return List.of(
        Route.bare(Access.READ_ALL, "GET", MANY, _ -> routes.list()),
        Route.withBody(Access.MANAGE, "POST", MANY, routes::create),
        Route.withBody(Access.MANAGE, "POST", ONE + "/restore", routes::restore),
        Route.bare(Access.MANAGE, "DELETE", ONE, routes::delete));
  }

  private CompletionStage<Answer> list() {
    return Answers.later(snapshots.backups().list(), SnapshotWriter::backups);
  }

  private CompletionStage<Answer> create(Call call) {
    var wanted = collections(call);
    return SnapshotRoutes.awaited(
        call, () -> Answers.later(snapshots.backups().create(wanted), SnapshotWriter::backup));
  }

  private CompletionStage<Answer> restore(Call call) {
    var wanted = collections(call);
    return SnapshotRoutes.awaited(
        call, () -> Answers.bool(snapshots.backups().restore(name(call), wanted)));
  }

  private CompletionStage<Answer> delete(Call call) {
    return SnapshotRoutes.awaited(call, () -> Answers.bool(snapshots.backups().delete(name(call))));
  }

  /** Reads the requested collections. An empty body means all collections. */
  private static List<String> collections(Call call) {
    return call.body().length == 0
        ? List.of()
        : Bodies.read(call, (json, _) -> PartialReader.collections(json));
  }

  private static String name(Call call) {
    return call.variable("backup_name");
  }
}
