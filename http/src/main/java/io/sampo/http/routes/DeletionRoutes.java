package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.http.error.RequestError.Part;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints that undo deletions of collections and shard keys, which Qdrant does not have. */
public final class DeletionRoutes {
  private DeletionRoutes() {}

  public static List<Route> of(DeletionsApi deletions) {
    return List.of(
        Route.withoutBody(
            RequiredAccess.READ_ALL,
            "GET",
            "/deleted",
            _ -> RestResponseFactory.of(deletions.list())),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "POST",
            "/deleted/{deletion_id}/restore",
            call -> restore(deletions, call)),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "DELETE",
            "/deleted/{deletion_id}",
            call ->
                RestResponseFactory.bool(
                    deletions.purge(
                        List.of(RequestParamParser.deletion(call)),
                        RequestParamParser.timeout(call)))));
  }

  private static CompletionStage<RestResponse> restore(DeletionsApi deletions, RestCall call) {
    var copy = call.query().get("as");
    if (copy != null) {
      var violations = new ValidationErrors();
      violations.newCollectionName("as", copy);
      RequestParamParser.reject(Part.QUERY, violations);
    }
    return RestResponseFactory.bool(
        deletions.restore(
            RequestParamParser.deletion(call), copy, RequestParamParser.timeout(call)));
  }
}
