package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;

import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import java.util.List;

/** Reads the {@code with_payload} and {@code with_vector} selectors. */
final class PayloadVectorSelectorReader {
  private static final String NO_PAYLOAD_SELECTOR =
      "Expected a boolean, an array of strings, or an object with an include/exclude field";

  private PayloadVectorSelectorReader() {}

  static PayloadSelector payload(JsonObjectAccessor fields, PayloadSelector fallback) {
    var selector = fields.optional("with_payload", PayloadVectorSelectorReader::payload);
    return selector == null ? fallback : selector;
  }

  private static PayloadSelector payload(Json json) {
    return JsonValueConverters.variant(
        NO_PAYLOAD_SELECTOR,
        json,
        value -> {
          if (value instanceof Json.Bool(var all)) {
            return all ? PayloadSelector.ALL : PayloadSelector.NONE;
          }
          if (value instanceof Json.Arr) {
            return new PayloadSelector.Include(paths(value));
          }
          var fields = JsonObjectAccessor.of(value, "PayloadSelector");
          if (fields.has("include") && fields.has("exclude")) {
            throw JsonFormatException.definite("`include` and `exclude` cannot be combined");
          }
          return fields.has("include")
              ? new PayloadSelector.Include(
                  fields.only("include").required("include", PayloadVectorSelectorReader::paths))
              : new PayloadSelector.Exclude(
                  fields.only("exclude").required("exclude", PayloadVectorSelectorReader::paths));
        });
  }

  private static List<JsonPath> paths(Json json) {
    return JsonValueConverters.list(json, JsonValueConverters::path);
  }

  /** Reads {@code with_vector}. The default is no vectors. */
  static VectorSelector vectors(JsonObjectAccessor fields) {
    return vectors(fields, VectorSelector.NONE);
  }

  static VectorSelector vectors(JsonObjectAccessor fields, VectorSelector fallback) {
    var selector =
        fields
            .alias("with_vector", "with_vectors")
            .optional("with_vector", PayloadVectorSelectorReader::vectors);
    return selector == null ? fallback : selector;
  }

  private static VectorSelector vectors(Json json) {
    return union(
        "WithVector",
        json,
        value ->
            value instanceof Json.Bool(var all)
                ? (all ? VectorSelector.ALL : VectorSelector.NONE)
                : new VectorSelector.Named(
                    JsonValueConverters.list(value, JsonValueConverters::text)));
  }
}
