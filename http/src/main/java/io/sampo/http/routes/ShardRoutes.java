package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_SCOPED;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.object;

import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.collections.ClusterOperation;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.http.json.request.ClusterOperationReader;
import io.sampo.http.json.response.CollectionInfoWriter;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The endpoints for shard keys and cluster operations on shards. A standalone server rejects all
 * changes without reading their body.
 */
public record ShardRoutes(CollectionsApi collections, ClusterApi cluster) {
  private static final String ONE = "/collections/{collection_name}";

  public List<Route> routes() {
    return List.of(
        Route.get(READ_SCOPED, ONE + "/shards", this::keys),
        change("PUT", "/shards", this::createKey),
        change("POST", "/shards/delete", this::dropKey),
        change("POST", "/cluster", this::operation),
        Route.withoutBody(MANAGE, "POST", ONE + "/shards/{shard_id}/cleanup", this::clean));
  }

  private Route change(String method, String path, Endpoint inCluster) {
    return Route.withBody(
        MANAGE,
        method,
        ONE + path,
        call -> {
          if (cluster.status().isEmpty()) {
            throw new RejectedException(new Rejection.Standalone());
          }
          return inCluster.handle(call);
        });
  }

  private CompletionStage<RestResponse> keys(RestCall call) {
    var name = call.collection();
    var keys = collections.shardKeys(name).map(all -> call.rights().visibleKeys(name, all));
    return object(
        all -> CollectionInfoWriter.shardKeys(keys, key -> collections.placement(name, key), all));
  }

  private CompletionStage<RestResponse> createKey(RestCall call) {
    var collection = call.collection();
    var timeout = call.timeout();
    var key = call.body(ClusterOperationReader::newKey);
    return bool(collections.createShardKey(collection, key, timeout));
  }

  private CompletionStage<RestResponse> dropKey(RestCall call) {
    var collection = call.collection();
    var timeout = call.timeout();
    var key = call.body(ClusterOperationReader::dropped);
    return bool(collections.deleteShardKey(collection, key, timeout));
  }

  private CompletionStage<RestResponse> clean(RestCall call) {
    return later(
        collections.cleanShard(call.collection(), call.shard(), call.bool("wait"), call.timeout()),
        PointJsonWriter::result);
  }

  private CompletionStage<RestResponse> operation(RestCall call) {
    var collection = call.collection();
    var timeout = call.timeout();
    return bool(
        switch (call.body(ClusterOperationReader::operation)) {
          case NewShardKey key -> collections.createShardKey(collection, key, timeout);
          case ClusterOperation.DropKey(var key) ->
              collections.deleteShardKey(collection, key, timeout);
          case ReplicaChangeRequest change -> collections.changeShards(collection, change, timeout);
          case ReshardingControlRequest change -> collections.reshard(collection, change, timeout);
        });
  }
}
