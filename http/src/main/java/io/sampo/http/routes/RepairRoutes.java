package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;

import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.http.json.request.ClusterOperationReader;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints that compare a shard's replicas, promote a stale one or rebuild a damaged one. */
public record RepairRoutes(ReplicaPromotionApi promotions, SalvageApi salvages) {
  private static final String SHARD = "/collections/{collection_name}/shards/{shard_id}";

  public List<Route> routes() {
    return List.of(
        Route.get(
            INSPECT,
            SHARD + "/replicas",
            call -> later(promotions.replicas(call.collection(), call.shard()))),
        Route.withBody(MANAGE, "POST", SHARD + "/replicas/promote", this::promote),
        Route.withBody(MANAGE, "POST", SHARD + "/salvage", this::salvage));
  }

  private CompletionStage<RestResponse> promote(RestCall call) {
    var name = call.collection();
    var shard = call.shard();
    var timeout = call.timeout();
    return bool(
        promotions.promote(name, shard, call.body(ClusterOperationReader::promoted), timeout));
  }

  private CompletionStage<RestResponse> salvage(RestCall call) {
    return later(
        salvages.salvage(
            call.collection(), call.shard(), call.body(ClusterOperationReader::salvage)));
  }
}
