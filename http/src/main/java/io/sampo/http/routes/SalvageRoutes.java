package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.http.json.request.ClusterOperationReader;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoint that rebuilds a damaged shard. */
public final class SalvageRoutes {
  private static final String PATH = "/collections/{collection_name}/shards/{shard_id}/salvage";

  private SalvageRoutes() {}

  public static List<Route> of(SalvageApi salvages) {
    return List.of(
        Route.withBody(RequiredAccess.MANAGE, "POST", PATH, call -> salvage(salvages, call)));
  }

  private static CompletionStage<RestResponse> salvage(SalvageApi salvages, RestCall call) {
    var collection = RequestParamParser.collection(call);
    var shard = new ShardId(RequestParamParser.shard(call));
    var options = RequestBodyParser.read(call, (json, _) -> ClusterOperationReader.salvage(json));
    return RestResponseFactory.later(salvages.salvage(collection, shard, options), ApiJson::write);
  }
}
