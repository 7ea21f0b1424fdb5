package io.sampo.http.json;

import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.text.Models;
import io.sampo.storage.text.Models.Use;
import java.util.Map;

/** Reads inference objects: documents, images or objects that a model converts to a vector. */
final class Inference {
  /** Placeholder for a vector that could not be inferred. The request is rejected in that case. */
  private static final VectorValue NOTHING = new VectorValue.Dense(new float[0]);

  private Inference() {}

  /** Reads an inference object in a query, and validates the model name. */
  static VectorValue query(Json json, At at) {
    var fields = Fields.of(json, "VectorInput");
    var vector = vector(fields, at, Use.QUERY);
    at.check(
        fields.required("model", Read::text),
        "model",
        (violations, path, model) -> {
          if (model.isEmpty()) {
            violations.add(path, "value \"\" invalid, must be at least 1 characters");
          }
        });
    return vector;
  }

  /** Reads an inference object in a point. */
  static VectorValue point(Json json, At at) {
    return vector(Fields.of(json, "Document"), at, Use.POINT);
  }

  private static VectorValue vector(Fields fields, At at, Use use) {
    String text = null;
    if (fields.has("text")) {
      text = fields.required("text", Read::text);
    } else if (fields.has("image")) {
      fields.required("image", value -> value);
    } else {
      fields.required("object", value -> value);
    }
    var options = fields.values("options");
    try {
      return Models.infer(
          fields.required("model", Read::text), text, options == null ? Map.of() : options, use);
    } catch (RefusedException e) {
      at.refuse(e.refusal());
      return NOTHING;
    }
  }
}
