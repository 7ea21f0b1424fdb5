package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.json.request.PartialSnapshotRequestReader;
import io.sampo.http.json.request.SnapshotRecoveryRequestReader;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot endpoints for collections, shards and the whole node. */
public final class SnapshotRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotRoutes.class);
  private static final String COLLECTION = "/collections/{collection_name}";
  private static final String SHARD = COLLECTION + "/shards/{shard_id}";

  private final SnapshotsApi snapshots;

  private SnapshotRoutes(SnapshotsApi snapshots) {
    this.snapshots = snapshots;
  }

  public static List<Route> of(SnapshotsApi snapshots) {
    var routes = new SnapshotRoutes(snapshots);
    var all = new ArrayList<Route>();
    all.addAll(
        routes.below(
            "", _ -> new SnapshotScope.OfNode(), RequiredAccess.READ_ALL, RequiredAccess.MANAGE));
    all.addAll(routes.below(COLLECTION, SnapshotRoutes::collection));
    all.addAll(routes.recoveries(COLLECTION, SnapshotRoutes::collection));
    all.addAll(routes.below(SHARD, SnapshotRoutes::shard));
    all.addAll(routes.recoveries(SHARD, SnapshotRoutes::shard));
    all.add(
        Route.withoutBody(
            RequiredAccess.CHANGE_COLLECTION, "GET", SHARD + "/snapshot", routes::pass));
    all.addAll(routes.partial(SHARD + "/snapshot/partial"));
    return all;
  }

  private List<Route> partial(String path) {
    return List.of(
        Route.withoutBody(RequiredAccess.READ_ALL, "GET", path + "/manifest", this::manifest),
        Route.withBody(RequiredAccess.CHANGE_COLLECTION, "POST", path + "/create", this::passOthers)
            .returningData(),
        Route.withForm(
            RequiredAccess.MANAGE, "POST", path + "/recover", call -> upload(shard(call), call)),
        Route.withBody(RequiredAccess.MANAGE, "POST", path + "/recover_from", this::follow));
  }

  private List<Route> below(String path, Function<RestCall, SnapshotScope> scope) {
    return below(path, scope, RequiredAccess.INSPECT, RequiredAccess.CHANGE_COLLECTION);
  }

  private List<Route> below(
      String path,
      Function<RestCall, SnapshotScope> scope,
      RequiredAccess read,
      RequiredAccess change) {
    var many = path + "/snapshots";
    var one = many + "/{snapshot_name}";
    return List.of(
        Route.withoutBody(read, "GET", many, call -> list(scope.apply(call))),
        Route.withBody(change, "POST", many, call -> create(scope.apply(call), call)),
        Route.withoutBody(read, "GET", one, call -> file(scope.apply(call), call)),
        Route.withoutBody(change, "DELETE", one, call -> delete(scope.apply(call), call)));
  }

  private List<Route> recoveries(String path, Function<RestCall, SnapshotScope> scope) {
    return List.of(
        Route.withBody(
            RequiredAccess.MANAGE,
            "PUT",
            path + "/snapshots/recover",
            call -> recover(scope.apply(call), call)),
        Route.withForm(
            RequiredAccess.MANAGE,
            "POST",
            path + "/snapshots/upload",
            call -> upload(scope.apply(call), call)));
  }

  private static SnapshotScope collection(RestCall call) {
    return new SnapshotScope.OfCollection(RequestParamParser.collection(call));
  }

  private static SnapshotScope.OfShard shard(RestCall call) {
    return new SnapshotScope.OfShard(
        RequestParamParser.collection(call), new ShardId(RequestParamParser.shard(call)));
  }

  private CompletionStage<RestResponse> list(SnapshotScope scope) {
    return RestResponseFactory.later(snapshots.list(scope), ApiJson::write);
  }

  private CompletionStage<RestResponse> create(SnapshotScope scope, RestCall call) {
    RequestBodyParser.none(call);
    return awaited(call, () -> RestResponseFactory.later(snapshots.create(scope), ApiJson::write));
  }

  private CompletionStage<RestResponse> recover(SnapshotScope scope, RestCall call) {
    RequestParamParser.bool(call, "wait", true);
    var request =
        RequestBodyParser.read(
            call,
            (json, at) ->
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
            RestResponseFactory.withWarnings(
                warnings ->
                    snapshots.recover(
                        scope, source, options.reportingTo(warnings, missing::addAll)),
                missing));
  }

  /** Recovers from an uploaded snapshot. Reads the whole form even with {@code wait=false}. */
  private CompletionStage<RestResponse> upload(SnapshotScope scope, RestCall call) {
    if (!call.contentType().startsWith("multipart/")) {
      return CompletableFuture.completedFuture(
          new RestResponse.Text(400, "Could not find Content-Type header of a form"));
    }
    var recovery = RequestParamParser.recovery(call);
    var source = new SnapshotSource.Upload(file -> call.upload().save("snapshot", file));
    return restore(call, scope, source, recovery);
  }

  private CompletionStage<RestResponse> delete(SnapshotScope scope, RestCall call) {
    return awaited(call, () -> RestResponseFactory.bool(snapshots.delete(scope, name(call))));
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
    return snapshots.createTemporary(shard(call)).thenApply(RestResponse.File::new);
  }

  private CompletionStage<RestResponse> manifest(RestCall call) {
    return RestResponseFactory.later(snapshots.manifest(shard(call)), ApiJson::write);
  }

  private CompletionStage<RestResponse> passOthers(RestCall call) {
    return snapshots
        .createTemporary(
            shard(call),
            RequestBodyParser.read(call, (json, _) -> PartialSnapshotRequestReader.manifest(json)))
        .thenApply(made ->
            made.<RestResponse>map(RestResponse.File::new).orElseGet(RestResponse.Unchanged::new));
  }

  private CompletionStage<RestResponse> follow(RestCall call) {
    var source =
        RequestBodyParser.read(call, (json, _) -> PartialSnapshotRequestReader.source(json));
    return awaited(
        call,
        () ->
            RestResponseFactory.bool(
                snapshots.follow(shard(call), source.server(), source.apiKey(), call.client())));
  }

  private static String name(RestCall call) {
    return call.variable("snapshot_name");
  }

  /** Runs the work. With {@code wait=false}, returns "accepted" at once and only logs failures. */
  static CompletionStage<RestResponse> awaited(
      RestCall call, Supplier<CompletionStage<RestResponse>> work) {
    if (RequestParamParser.bool(call, "wait", true)) {
      return work.get();
    }
    work.get()
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.warn(
                "A background snapshot operation failed: {}", ErrorResponse.of(failure).text());
          }
        });
    return RestResponseFactory.accepted();
  }
}
