package io.sampo.http.json.request;

import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFields;
import io.sampo.http.json.JsonValues;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import java.util.List;

/** Reads the {@code with_payload} and {@code with_vector} selectors. */
final class SelectorReader {
  private static final String NO_PAYLOAD_SELECTOR =
      "Expected a boolean, an array of strings, or an object with an include/exclude field";

  private SelectorReader() {}

  static PayloadSelector payload(JsonFields fields, PayloadSelector fallback) {
    var selector = fields.optional("with_payload", SelectorReader::payload);
    return selector == null ? fallback : selector;
  }

  private static PayloadSelector payload(Json json) {
    return JsonValues.variant(
        NO_PAYLOAD_SELECTOR,
        json,
        value -> {
          if (value instanceof Json.Bool(var all)) {
            return all ? PayloadSelector.ALL : PayloadSelector.NONE;
          }
          if (value instanceof Json.Arr) {
            return new PayloadSelector.Include(paths(value));
          }
          var fields = JsonFields.of(value, "PayloadSelector");
          return fields.has("include")
              ? new PayloadSelector.Include(
                  fields.only("include").required("include", SelectorReader::paths))
              : new PayloadSelector.Exclude(
                  fields.only("exclude").required("exclude", SelectorReader::paths));
        });
  }

  private static List<JsonPath> paths(Json json) {
    return JsonValues.list(json, PathParser::path);
  }

  /** Reads {@code with_vector}. The default is no vectors. */
  static VectorSelector vectors(JsonFields fields) {
    var selector =
        fields
            .alias("with_vector", "with_vectors")
            .optional("with_vector", SelectorReader::vectors);
    return selector == null ? VectorSelector.NONE : selector;
  }

  private static VectorSelector vectors(Json json) {
    return JsonValues.variant(
        JsonValues.noVariantOf("WithVector"),
        json,
        value ->
            value instanceof Json.Bool(var all)
                ? (all ? VectorSelector.ALL : VectorSelector.NONE)
                : new VectorSelector.Named(JsonValues.list(value, JsonValues::text)));
  }
}
