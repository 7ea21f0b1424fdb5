package io.sampo.http.json.request;

import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.text.BuiltInModels;
import java.util.Map;

/** Reads inference objects: documents, images or objects that a model converts to a vector. */
final class InferenceInputReader {
  /** Placeholder for a vector that could not be inferred. The request is rejected in that case. */
  private static final VectorValue NOTHING = new VectorValue.Dense(new float[0]);

  private InferenceInputReader() {}

  /** Reads an inference object in a query, and validates the model name. */
  static VectorValue query(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "VectorInput");
    var vector = vector(fields, at, Use.QUERY);
    at.check(
        fields.required("model", JsonValueConverters::text),
        "model",
        (violations, path, model) -> {
          if (model.isEmpty()) {
            violations.add(path, "value \"\" invalid, must be at least 1 characters");
          }
        });
    return vector;
  }

  /** Reads an inference object in a point; validation errors go to {@code at}. */
  static VectorValue point(Json json, FieldValidationContext at) {
    return vector(JsonObjectAccessor.of(json, "Document"), at, Use.POINT);
  }

  private static VectorValue vector(JsonObjectAccessor fields, FieldValidationContext at, Use use) {
    var kind =
        fields.has("text")
            ? InferenceInput.Kind.TEXT
            : fields.has("image") ? InferenceInput.Kind.IMAGE : InferenceInput.Kind.OBJECT;
    var data =
        switch (kind) {
          case TEXT -> fields.required("text", JsonValueConverters::text);
          case IMAGE -> fields.required("image", value -> value).toJava();
          case OBJECT -> fields.required("object", value -> value).toJava();
        };
    var options = fields.values("options");
    var model = fields.required("model", JsonValueConverters::text);
    try {
      return BuiltInModels.embed(
          new InferenceInput(kind, data, model, options == null ? Map.of() : options), use);
    } catch (RejectedException e) {
      at.reject(e.rejection());
      return NOTHING;
    }
  }
}
