package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.result;

import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.http.error.RequestErrorException.Part;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints that undo deletions of collections and shard keys, which Qdrant does not have. */
public final class DeletionRoutes {
  private DeletionRoutes() {}

  public static List<Route> of(DeletionsApi deletions) {
    return List.of(
        Route.get(READ_ALL, "/deleted", _ -> result(deletions.list())),
        Route.withoutBody(
            MANAGE, "POST", "/deleted/{deletion_id}/restore", call -> restore(deletions, call)),
        Route.withoutBody(
            MANAGE,
            "DELETE",
            "/deleted/{deletion_id}",
            call -> bool(deletions.purge(call.deletion(), call.timeout()))));
  }

  private static CompletionStage<RestResponse> restore(DeletionsApi deletions, RestCall call) {
    var copy = call.query().get("as");
    if (copy != null) {
      var violations = new ValidationErrors();
      violations.newCollectionName("as", copy);
      RestCall.reject(Part.QUERY, violations);
    }
    return bool(deletions.restore(call.deletion(), copy, call.timeout()));
  }
}
