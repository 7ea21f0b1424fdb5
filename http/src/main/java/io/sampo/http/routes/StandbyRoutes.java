package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The endpoints of standby clusters and their sources, which Qdrant does not have. */
public final class StandbyRoutes {
  private static final String ONE = "/collections/{collection_name}/standby";

  private final StandbyApi standby;

  private record Link(String remote, List<String> collections) {}

  private StandbyRoutes(StandbyApi standby) {
    this.standby = standby;
  }

  public static List<Route> of(StandbyApi standby) {
    var routes = new StandbyRoutes(standby);
    return List.of(
        Route.withoutBody(
            RequiredAccess.READ_ALL,
            "GET",
            "/standby",
            _ -> RestResponseFactory.later(standby.status(), ApiJson::write)),
        Route.withBody(RequiredAccess.MANAGE, "PUT", "/standby", routes::follow),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "POST",
            "/standby/switchover",
            _ -> RestResponseFactory.bool(standby.switchOver())),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "POST",
            "/standby/promote",
            _ -> RestResponseFactory.bool(standby.promote())),
        Route.withBody(
            RequiredAccess.READ_ALL, "POST", "/standby/feed", call -> routes.serve(call, false)),
        Route.withBody(
                RequiredAccess.MANAGE, "POST", "/standby/control", call -> routes.serve(call, true))
            .returningData(),
        Route.withoutBody(
            RequiredAccess.MANAGE,
            "POST",
            ONE + "/overwrite",
            call ->
                RestResponseFactory.bool(standby.overwrite(RequestParamParser.collection(call)))),
        Route.withoutBody(
            RequiredAccess.READ_ALL,
            "GET",
            ONE + "/digests",
            call ->
                RestResponseFactory.later(
                    standby.compare(RequestParamParser.collection(call)), ApiJson::write)));
  }

  private CompletionStage<RestResponse> follow(RestCall call) {
    var link =
        RequestBodyParser.read(
            call,
            (json, _) -> {
              var fields = JsonObjectAccessor.of(json, "Follow").only("remote", "collections");
              List<String> names =
                  fields.optional(
                      "collections",
                      list ->
                          JsonValueConverters.array(list).stream()
                              .map(JsonValueConverters::text)
                              .toList());
              return new Link(
                  fields.required("remote", JsonValueConverters::text),
                  names == null ? List.of() : names);
            });
    return RestResponseFactory.bool(standby.follow(link.remote(), link.collections()));
  }

  private CompletionStage<RestResponse> serve(RestCall call, boolean mayChange) {
    return RestResponseFactory.later(
        standby.serve(call.body(), mayChange, call.memory()),
        (json, out) -> out.writeRawValue(new String(json, StandardCharsets.UTF_8)));
  }
}
