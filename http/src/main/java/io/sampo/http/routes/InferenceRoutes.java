package io.sampo.http.routes;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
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
        Route.withoutBody(RequiredAccess.ANY, "GET", "/inference/models", _ -> routes.models()),
        Route.withBody(RequiredAccess.MANAGE, "POST", "/inference/describe", routes::describe));
  }

  private CompletionStage<RestResponse> models() {
    var models = api.models();
    return RestResponseFactory.now(
        out -> {
          out.writeStartObject();
          writeNames("embedding", models.embedding(), out);
          writeNames("reranking", models.reranking(), out);
          out.writeBooleanField("inference_service", models.hasInferenceService());
          out.writeEndObject();
        });
  }

  private static void writeNames(String field, List<String> names, JsonGenerator out)
      throws IOException {
    out.writeFieldName(field);
    out.writeArray(names.toArray(String[]::new), 0, names.size());
  }

  private CompletionStage<RestResponse> describe(RestCall call) {
    var probe = RequestBodyParser.read(call, (json, _) -> readProbe(json));
    return RestResponseFactory.later(
        api.embed(probe, call.inference()), InferenceRoutes::writeShape);
  }

  private static InferenceInput readProbe(Json json) {
    var fields = JsonObjectAccessor.of(json, "DescribeModel");
    var options = fields.values("options");
    return InferenceInput.text(
        PROBE_TEXT,
        fields.required("model", JsonValueConverters::text),
        options == null ? Map.of() : options);
  }

  private static void writeShape(VectorValue vector, JsonGenerator out) throws IOException {
    out.writeStartObject();
    switch (vector) {
      case VectorValue.Dense(var values) -> {
        out.writeStringField("type", "dense");
        out.writeNumberField("size", values.length);
      }
      case VectorValue.Multi(_, var dimension) -> {
        out.writeStringField("type", "multi");
        out.writeNumberField("size", dimension);
      }
      case VectorValue.Sparse _ -> {
        out.writeStringField("type", "sparse");
        out.writeNullField("size");
      }
      case VectorValue.Pending pending -> throw pending.unresolved();
    }
    out.writeEndObject();
  }
}
