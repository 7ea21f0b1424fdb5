package io.sampo.http.routes;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.membership.ClusterApi;
import io.sampo.http.json.CollectionWriter;
import io.sampo.http.json.PointWriter;
import io.sampo.http.json.ShardOperation;
import io.sampo.http.json.ShardReader;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The endpoints for shard keys and cluster operations on shards. A standalone server rejects all
 * changes without reading their body.
 */
public final class ShardRoutes {
  private static final String ONE = "/collections/{collection_name}";

  private final CollectionsApi collections;
  private final ClusterApi cluster;

  private ShardRoutes(CollectionsApi collections, ClusterApi cluster) {
    this.collections = collections;
    this.cluster = cluster;
  }

  public static List<Route> of(CollectionsApi collections, ClusterApi cluster) {
    var routes = new ShardRoutes(collections, cluster);
    return List.of(
        Route.bare(Access.READ, "GET", ONE + "/shards", routes::keys),
        routes.change("PUT", "/shards", routes::createKey),
        routes.change("POST", "/shards/delete", routes::dropKey),
        routes.change("POST", "/cluster", routes::operation),
        Route.bare(Access.MANAGE, "POST", ONE + "/shards/{shard_id}/cleanup", routes::clean));
  }

  private Route change(
      String method, String path, Function<Call, CompletionStage<Answer>> inCluster) {
    return Route.withBody(
        Access.MANAGE,
        method,
        ONE + path,
        call -> {
          if (cluster.status().isEmpty()) {
            throw new RefusedException(new Refusal.Standalone());
          }
          return inCluster.apply(call);
        });
  }

  private CompletionStage<Answer> keys(Call call) {
    var keys = collections.shardKeys(Params.collection(call));
    return Answers.now(out -> CollectionWriter.shardKeys(keys, out));
  }

  private CompletionStage<Answer> createKey(Call call) {
    var collection = Params.collection(call);
    var timeout = Params.timeout(call);
    var key = Bodies.read(call, ShardReader::newKey);
    return Answers.bool(collections.createShardKey(collection, key, timeout));
  }

  private CompletionStage<Answer> dropKey(Call call) {
    var collection = Params.collection(call);
    var timeout = Params.timeout(call);
    var key = Bodies.read(call, ShardReader::dropped);
    return Answers.bool(collections.deleteShardKey(collection, key, timeout));
  }

  private CompletionStage<Answer> clean(Call call) {
    return Answers.later(
        collections.cleanShard(
            Params.collection(call),
            new ShardId(Params.shard(call)),
            Params.bool(call, "wait"),
            Params.timeout(call)),
        PointWriter::result);
  }

  private CompletionStage<Answer> operation(Call call) {
    var collection = Params.collection(call);
    var timeout = Params.timeout(call);
    return switch (Bodies.read(call, ShardReader::operation)) {
      case ShardOperation.CreateKey(var key) ->
          Answers.bool(collections.createShardKey(collection, key, timeout));
      case ShardOperation.DropKey(var key) ->
          Answers.bool(collections.deleteShardKey(collection, key, timeout));
      case ShardOperation.Change(var change) ->
          Answers.bool(collections.changeShards(collection, change, timeout));
      case ShardOperation.Reshard(var change) ->
          Answers.bool(collections.reshard(collection, change, timeout));
    };
  }
}
