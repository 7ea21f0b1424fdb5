package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.http.json.request.ClusterOperationReader;
import io.sampo.http.json.request.ClusterOperationRequest;
import io.sampo.http.json.response.CollectionInfoWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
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
        Route.withoutBody(RequiredAccess.READ_SCOPED, "GET", ONE + "/shards", routes::keys),
        routes.change("PUT", "/shards", routes::createKey),
        routes.change("POST", "/shards/delete", routes::dropKey),
        routes.change("POST", "/cluster", routes::operation),
        Route.withoutBody(
            RequiredAccess.MANAGE, "POST", ONE + "/shards/{shard_id}/cleanup", routes::clean));
  }

  private Route change(
      String method, String path, Function<RestCall, CompletionStage<RestResponse>> inCluster) {
    return Route.withBody(
        RequiredAccess.MANAGE,
        method,
        ONE + path,
        call -> {
          if (cluster.status().isEmpty()) {
            throw new RejectedException(new Rejection.Standalone());
          }
          return inCluster.apply(call);
        });
  }

  private CompletionStage<RestResponse> keys(RestCall call) {
    var name = RequestParamParser.collection(call);
    var keys = collections.shardKeys(name).map(all -> call.rights().visibleKeys(name, all));
    return RestResponseFactory.now(
        out -> CollectionInfoWriter.shardKeys(keys, key -> collections.placement(name, key), out));
  }

  private CompletionStage<RestResponse> createKey(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var timeout = RequestParamParser.timeout(call);
    var key = RequestBodyParser.read(call, ClusterOperationReader::newKey);
    return RestResponseFactory.bool(collections.createShardKey(collection, key, timeout));
  }

  private CompletionStage<RestResponse> dropKey(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var timeout = RequestParamParser.timeout(call);
    var key = RequestBodyParser.read(call, ClusterOperationReader::dropped);
    return RestResponseFactory.bool(collections.deleteShardKey(collection, key, timeout));
  }

  private CompletionStage<RestResponse> clean(RestCall call) {
    return RestResponseFactory.later(
        collections.cleanShard(
            RequestParamParser.collection(call),
            new ShardId(RequestParamParser.shard(call)),
            RequestParamParser.bool(call, "wait"),
            RequestParamParser.timeout(call)),
        PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> operation(RestCall call) {
    var collection = RequestParamParser.collection(call);
    var timeout = RequestParamParser.timeout(call);
    return switch (RequestBodyParser.read(call, ClusterOperationReader::operation)) {
      case ClusterOperationRequest.CreateKey(var key) ->
          RestResponseFactory.bool(collections.createShardKey(collection, key, timeout));
      case ClusterOperationRequest.DropKey(var key) ->
          RestResponseFactory.bool(collections.deleteShardKey(collection, key, timeout));
      case ClusterOperationRequest.Change(var change) ->
          RestResponseFactory.bool(collections.changeShards(collection, change, timeout));
      case ClusterOperationRequest.Reshard(var change) ->
          RestResponseFactory.bool(collections.reshard(collection, change, timeout));
    };
  }
}
