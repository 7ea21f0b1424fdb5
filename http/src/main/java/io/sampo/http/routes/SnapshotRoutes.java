package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.snapshot.SnapshotScope;
import io.sampo.cluster.snapshot.SnapshotSource;
import io.sampo.cluster.snapshot.SnapshotsApi;
import io.sampo.http.error.ErrorAnswer;
import io.sampo.http.json.PartialReader;
import io.sampo.http.json.RecoveryReader;
import io.sampo.http.json.SnapshotWriter;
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
    all.addAll(routes.below("", _ -> new SnapshotScope.OfNode(), Access.READ_ALL, Access.MANAGE));
    all.addAll(routes.below(COLLECTION, SnapshotRoutes::collection));
    all.addAll(routes.recoveries(COLLECTION, SnapshotRoutes::collection));
    all.addAll(routes.below(SHARD, SnapshotRoutes::shard));
    all.addAll(routes.recoveries(SHARD, SnapshotRoutes::shard));
    all.add(Route.bare(Access.CHANGE_COLLECTION, "GET", SHARD + "/snapshot", routes::pass));
    all.addAll(routes.partial(SHARD + "/snapshot/partial"));
    return all;
  }

  private List<Route> partial(String path) {
    return List.of(
        Route.bare(Access.READ_ALL, "GET", path + "/manifest", this::manifest),
        Route.withBody(Access.CHANGE_COLLECTION, "POST", path + "/create", this::passOthers),
        Route.withForm(Access.MANAGE, "POST", path + "/recover", call -> upload(shard(call), call)),
        Route.withBody(Access.MANAGE, "POST", path + "/recover_from", this::follow));
  }

  private List<Route> below(String path, Function<Call, SnapshotScope> scope) {
    return below(path, scope, Access.INSPECT, Access.CHANGE_COLLECTION);
  }

  private List<Route> below(
      String path, Function<Call, SnapshotScope> scope, Access read, Access change) {
    var many = path + "/snapshots";
    var one = many + "/{snapshot_name}";
    return List.of(
        Route.bare(read, "GET", many, call -> list(scope.apply(call))),
        Route.bare(change, "POST", many, call -> create(scope.apply(call), call)),
        Route.bare(read, "GET", one, call -> file(scope.apply(call), call)),
        Route.bare(change, "DELETE", one, call -> delete(scope.apply(call), call)));
  }

  private List<Route> recoveries(String path, Function<Call, SnapshotScope> scope) {
    return List.of(
        Route.withBody(
            Access.MANAGE,
            "PUT",
            path + "/snapshots/recover",
            call -> recover(scope.apply(call), call)),
        Route.withForm(
            Access.MANAGE,
            "POST",
            path + "/snapshots/upload",
            call -> upload(scope.apply(call), call)));
  }

  private static SnapshotScope collection(Call call) {
    return new SnapshotScope.OfCollection(Params.collection(call));
  }

  private static SnapshotScope.OfShard shard(Call call) {
    return new SnapshotScope.OfShard(Params.collection(call), new ShardId(Params.shard(call)));
  }

  private CompletionStage<Answer> list(SnapshotScope scope) {
    return Answers.later(snapshots.list(scope), SnapshotWriter::list);
  }

  private CompletionStage<Answer> create(SnapshotScope scope, Call call) {
    return awaited(call, () -> Answers.later(snapshots.create(scope), SnapshotWriter::description));
  }

  private CompletionStage<Answer> recover(SnapshotScope scope, Call call) {
    Params.bool(call, "wait", true);
    var request = Bodies.read(call, RecoveryReader::recover);
    return awaited(
        call, () -> Answers.bool(snapshots.recover(scope, request.source(), request.recovery())));
  }

  /**
   * Recovers from an uploaded snapshot. The form is read to its end even with {@code wait=false}.
   */
  private CompletionStage<Answer> upload(SnapshotScope scope, Call call) {
    if (!call.contentType().startsWith("multipart/")) {
      return CompletableFuture.completedFuture(
          new Answer.Text(400, "Could not find Content-Type header of a form"));
    }
    var recovery = Params.recovery(call);
    var source = new SnapshotSource.Upload(file -> call.upload().save("snapshot", file));
    return awaited(call, () -> Answers.bool(snapshots.recover(scope, source, recovery)));
  }

  private CompletionStage<Answer> delete(SnapshotScope scope, Call call) {
    return awaited(call, () -> Answers.bool(snapshots.delete(scope, name(call))));
  }

  /** Downloads a snapshot. Errors are returned as plain text. */
  private CompletionStage<Answer> file(SnapshotScope scope, Call call) {
    return snapshots
        .file(scope, name(call))
        .<Answer>thenApply(Answer.File::new)
        .exceptionally(
            failure -> {
              var error = ErrorAnswer.of(failure);
              return new Answer.Text(error.status(), error.text());
            });
  }

  private CompletionStage<Answer> pass(Call call) {
    return snapshots.pass(shard(call)).thenApply(Answer.File::new);
  }

  private CompletionStage<Answer> manifest(Call call) {
    return Answers.later(snapshots.manifest(shard(call)), SnapshotWriter::manifest);
  }

  private CompletionStage<Answer> passOthers(Call call) {
    return snapshots
        .pass(shard(call), Bodies.read(call, (json, _) -> PartialReader.manifest(json)))
        .thenApply(made -> made.<Answer>map(Answer.File::new).orElseGet(Answer.Unchanged::new));
  }

  private CompletionStage<Answer> follow(Call call) {
    var source = Bodies.read(call, (json, _) -> PartialReader.source(json));
    return awaited(
        call, () -> Answers.bool(snapshots.follow(shard(call), source.server(), source.apiKey())));
  }

  private static String name(Call call) {
    return call.variable("snapshot_name");
  }

  /**
   * Runs the work. With {@code wait=false}, responds with "accepted" at once and only logs a
   * failure.
   */
  static CompletionStage<Answer> awaited(Call call, Supplier<CompletionStage<Answer>> work) {
    if (Params.bool(call, "wait", true)) {
      return work.get();
    }
    work.get()
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                LOG.warn("what nobody waits for has failed: {}", ErrorAnswer.of(failure).text());
              }
            });
    return Answers.accepted();
  }
}
