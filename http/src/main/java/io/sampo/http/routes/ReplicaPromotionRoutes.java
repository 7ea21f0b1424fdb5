package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.request.ClusterOperationReader;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints that compare the replicas of a shard and promote a stale one. */
public final class ReplicaPromotionRoutes {
  private static final String REPLICAS =
      "/collections/{collection_name}/shards/{shard_id}/replicas";

  private ReplicaPromotionRoutes() {}

  public static List<Route> of(ReplicaPromotionApi promotions) {
    return List.of(
        Route.withoutBody(
            RequiredAccess.INSPECT, "GET", REPLICAS, call -> replicas(promotions, call)),
        Route.withBody(
            RequiredAccess.MANAGE,
            "POST",
            REPLICAS + "/promote",
            call -> promote(promotions, call)));
  }

  private static CompletionStage<RestResponse> replicas(
      ReplicaPromotionApi promotions, RestCall call) {
    return RestResponseFactory.later(
        promotions.replicas(
            RequestParamParser.collection(call), new ShardId(RequestParamParser.shard(call))),
        ApiJson::write);
  }

  private static CompletionStage<RestResponse> promote(
      ReplicaPromotionApi promotions, RestCall call) {
    var collection = RequestParamParser.collection(call);
    var shard = new ShardId(RequestParamParser.shard(call));
    var timeout = RequestParamParser.timeout(call);
    var peer = RequestBodyParser.read(call, (json, _) -> ClusterOperationReader.promoted(json));
    return RestResponseFactory.bool(promotions.promote(collection, shard, peer, timeout));
  }
}
