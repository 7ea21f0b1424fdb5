package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.CHANGE_COLLECTION;
import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.awaited;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.text;
import static io.sampo.http.routes.RestResponseFactory.withWarnings;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.json.request.SnapshotRecoveryRequestReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The snapshot endpoints for collections, shards and the whole node. */
public record SnapshotRoutes(SnapshotsApi snapshots) {

  private static final String COLLECTION = "/collections/{collection_name}";
  private static final String SHARD = COLLECTION + "/shards/{shard_id}";

  public List<Route> routes() {
    var all = new ArrayList<Route>();
    all.addAll(below("", _ -> new SnapshotScope.OfNode(), READ_ALL, MANAGE));
    all.addAll(below(COLLECTION, SnapshotRoutes::ofCollection));
    all.addAll(recoveries(COLLECTION, SnapshotRoutes::ofCollection));
    all.addAll(below(SHARD, SnapshotRoutes::ofShard));
    all.addAll(recoveries(SHARD, SnapshotRoutes::ofShard));
    all.add(Route.get(CHANGE_COLLECTION, SHARD + "/snapshot", this::pass));
    all.addAll(partial(SHARD + "/snapshot/partial"));
    return all;
  }

  private List<Route> partial(String path) {
    return List.of(
        Route.get(READ_ALL, path + "/manifest", call -> later(snapshots.manifest(ofShard(call)))),
        Route.withBody(CHANGE_COLLECTION, "POST", path + "/create", this::passOthers)
            .returningData(),
        Route.withForm(MANAGE, "POST", path + "/recover", call -> upload(ofShard(call), call)),
        Route.withBody(MANAGE, "POST", path + "/recover_from", this::follow));
  }

  private List<Route> below(String path, Function<RestCall, SnapshotScope> scope) {
    return below(path, scope, INSPECT, CHANGE_COLLECTION);
  }

  private List<Route> below(
      String path,
      Function<RestCall, SnapshotScope> scope,
      RequiredAccess read,
      RequiredAccess change) {
    var many = path + "/snapshots";
    var one = many + "/{snapshot_name}";
    return List.of(
        Route.get(read, many, call -> later(snapshots.list(scope.apply(call)))),
        Route.withBody(change, "POST", many, call -> create(scope.apply(call), call)),
        Route.get(read, one, call -> file(scope.apply(call), call)),
        Route.withoutBody(change, "DELETE", one, call -> delete(scope.apply(call), call)));
  }

  private List<Route> recoveries(String path, Function<RestCall, SnapshotScope> scope) {
    return List.of(
        Route.withBody(
            MANAGE, "PUT", path + "/snapshots/recover", call -> recover(scope.apply(call), call)),
        Route.withForm(
            MANAGE, "POST", path + "/snapshots/upload", call -> upload(scope.apply(call), call)));
  }

  private static SnapshotScope ofCollection(RestCall call) {
    return new SnapshotScope.OfCollection(call.collection());
  }

  private static SnapshotScope.OfShard ofShard(RestCall call) {
    return new SnapshotScope.OfShard(call.collection(), call.shard());
  }

  private CompletionStage<RestResponse> create(SnapshotScope scope, RestCall call) {
    call.ignoreBody();
    return awaited(call, () -> later(snapshots.create(scope)));
  }

  private CompletionStage<RestResponse> recover(SnapshotScope scope, RestCall call) {
    call.bool("wait", true);
    var request =
        call.body((json, at) ->
            scope instanceof SnapshotScope.OfShard
                ? SnapshotRecoveryRequestReader.recoverShard(json, at, call.client())
                : SnapshotRecoveryRequestReader.recover(json, at, call.client()));
    return restore(call, scope, request.source(), request.recovery());
  }

  private CompletionStage<RestResponse> restore(
      RestCall call, SnapshotScope scope, SnapshotSource source, RestoreOptions options) {
    var missing = new ArrayList<Integer>();
    return awaited(
        call,
        () ->
            withWarnings(
                warnings ->
                    snapshots.recover(
                        scope, source, options.reportingTo(warnings, missing::addAll)),
                missing));
  }

  /** Recovers from an uploaded snapshot. Reads the whole form even with {@code wait=false}. */
  private CompletionStage<RestResponse> upload(SnapshotScope scope, RestCall call) {
    if (!call.contentType().startsWith("multipart/")) {
      return text(400, "Could not find Content-Type header of a form");
    }
    var recovery = call.recovery();
    var source = new SnapshotSource.Upload(file -> call.upload().save("snapshot", file));
    return restore(call, scope, source, recovery);
  }

  private CompletionStage<RestResponse> delete(SnapshotScope scope, RestCall call) {
    return awaited(call, () -> bool(snapshots.delete(scope, name(call))));
  }

  /** Downloads a snapshot. Errors are returned as plain text. */
  private CompletionStage<RestResponse> file(SnapshotScope scope, RestCall call) {
    return snapshots
        .file(scope, name(call))
        .<RestResponse>thenApply(RestResponse.File::new)
        .exceptionally(failure -> {
          var error = ErrorResponse.of(failure);
          return new RestResponse.Text(error.status(), error.text());
        });
  }

  private CompletionStage<RestResponse> pass(RestCall call) {
    return snapshots.createTemporary(ofShard(call)).thenApply(RestResponse.File::new);
  }

  private CompletionStage<RestResponse> passOthers(RestCall call) {
    return snapshots
        .createTemporary(ofShard(call), call.body(SnapshotRecoveryRequestReader::manifest))
        .thenApply(made ->
            made.<RestResponse>map(RestResponse.File::new).orElseGet(RestResponse.Unchanged::new));
  }

  private CompletionStage<RestResponse> follow(RestCall call) {
    var source = call.body(SnapshotRecoveryRequestReader::source);
    return awaited(
        call,
        () ->
            bool(snapshots.follow(ofShard(call), source.server(), source.apiKey(), call.client())));
  }

  private static String name(RestCall call) {
    return call.variable("snapshot_name");
  }
}
