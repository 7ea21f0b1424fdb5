package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.changes.ChangesApi;
import io.sampo.http.json.request.ChangesRequestReader;
import io.sampo.http.json.response.ChangesWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** The endpoint of the change stream. */
public final class ChangeRoutes {
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(ChangesApi.MAX_TIMEOUT_SECONDS);

  private ChangeRoutes() {}

  public static List<Route> of(ChangesApi changes) {
    return List.of(
        Route.withBody(
            RequiredAccess.READ_SCOPED,
            "POST",
            "/collections/{collection_name}/changes",
            call -> read(changes, call)));
  }

  private static CompletionStage<RestResponse> read(ChangesApi changes, RestCall call) {
    var collection = call.collection();
    var given = Objects.requireNonNullElse(call.timeout(), Duration.ZERO);
    var timeout = given.compareTo(MAX_TIMEOUT) < 0 ? given : MAX_TIMEOUT;
    var request = call.body((json, at) -> ChangesRequestReader.read(json, at, timeout));
    return changes
        .read(collection, request, call.context())
        .thenApply(page -> {
          if (page.waited()) {
            call.grant().requireCheck();
          }
          return new RestResponse.Pages(ChangesWriter.page(page), call.memory());
        });
  }
}
