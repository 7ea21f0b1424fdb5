package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.ModelShape;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.InferenceInput;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The endpoints that describe the configured models. Qdrant has none of them. */
public final class InferenceRoutes {
  private static final String PROBE_TEXT = "probe";

  private final InferenceApi api;

  private InferenceRoutes(InferenceApi api) {
    this.api = api;
  }

  public static List<Route> of(InferenceApi api) {
    var routes = new InferenceRoutes(api);
    return List.of(
        Route.withoutBody(
            RequiredAccess.ANY,
            "GET",
            "/inference/models",
            _ -> RestResponseFactory.of(api.models())),
        Route.withBody(RequiredAccess.MANAGE, "POST", "/inference/describe", routes::describe));
  }

  private CompletionStage<RestResponse> describe(RestCall call) {
    var probe = RequestBodyParser.read(call, (json, _) -> readProbe(json));
    return RestResponseFactory.later(
        api.embed(probe, call.context().inference()).thenApply(ModelShape::of), ApiJson::write);
  }

  private static InferenceInput readProbe(Json json) {
    var fields = JsonObjectAccessor.of(json, "DescribeModel");
    var options = fields.values("options");
    return InferenceInput.text(
        PROBE_TEXT,
        fields.required("model", JsonValueConverters::text),
        options == null ? Map.of() : options);
  }
}
