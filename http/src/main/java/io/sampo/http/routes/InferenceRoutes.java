package io.sampo.http.routes;

import static io.sampo.http.routes.RestResponseFactory.later;
import static io.sampo.http.routes.RestResponseFactory.result;

import io.sampo.cluster.api.access.RequiredAccess;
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
public record InferenceRoutes(InferenceApi api) {
  private static final String PROBE_TEXT = "probe";

  public List<Route> routes() {
    return List.of(
        Route.get(RequiredAccess.ANY, "/inference/models", _ -> result(api.models())),
        Route.withBody(RequiredAccess.MANAGE, "POST", "/inference/describe", this::describe));
  }

  private CompletionStage<RestResponse> describe(RestCall call) {
    var probe = call.body((json, _) -> readProbe(json));
    return later(api.embed(probe, call.context().inference()).thenApply(ModelShape::of));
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
