package io.sampo.http.routes;

import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.http.routes.RestResponseFactory.bool;
import static io.sampo.http.routes.RestResponseFactory.later;

import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints of standby clusters and their sources, which Qdrant does not have. */
public record StandbyRoutes(StandbyApi standby) {
  private static final String ONE = "/collections/{collection_name}/standby";

  private record Link(List<String> collections, String remote) {}

  public List<Route> routes() {
    return List.of(
        Route.get(READ_ALL, "/standby", _ -> later(standby.status())),
        Route.withBody(MANAGE, "PUT", "/standby", this::follow),
        Route.withoutBody(MANAGE, "POST", "/standby/switchover", _ -> bool(standby.switchOver())),
        Route.withoutBody(MANAGE, "POST", "/standby/promote", _ -> bool(standby.promote())),
        Route.withBody(READ_ALL, "POST", "/standby/feed", call -> serve(call, false)),
        Route.withBody(MANAGE, "POST", "/standby/control", call -> serve(call, true))
            .returningData(),
        Route.withoutBody(
            MANAGE, "POST", ONE + "/overwrite", call -> bool(standby.overwrite(call.collection()))),
        Route.get(READ_ALL, ONE + "/digests", call -> later(standby.compare(call.collection()))));
  }

  private CompletionStage<RestResponse> follow(RestCall call) {
    var link = call.body(StandbyRoutes::readLink);
    return bool(standby.follow(link.remote(), link.collections()));
  }

  private static Link readLink(Json json) {
    var fields = JsonObjectAccessor.of(json, "Follow").only("remote", "collections");
    var names =
        fields.optional(
            "collections",
            list ->
                JsonValueConverters.array(list).stream().map(JsonValueConverters::text).toList());
    return new Link(
        names == null ? List.of() : names, fields.required("remote", JsonValueConverters::text));
  }

  private CompletionStage<RestResponse> serve(RestCall call, boolean mayChange) {
    return later(
        standby.serve(call.body(), mayChange, call.memory()),
        (json, out) -> out.writeRawValue(new String(json, StandardCharsets.UTF_8)));
  }
}
