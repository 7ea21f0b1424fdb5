package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.union;

import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.Binary;
import io.sampo.storage.schema.QuantizationConfig.Compression;
import io.sampo.storage.schema.QuantizationConfig.Product;
import io.sampo.storage.schema.QuantizationConfig.Scalar;
import io.sampo.storage.schema.QuantizationConfig.Turbo;
import java.util.List;
import java.util.Map;

/** Reads quantization settings: scalar, product, binary or turbo. */
final class QuantizationConfigReader {
  private enum ScalarType {
    INT8
  }

  private QuantizationConfigReader() {}

  static QuantizationConfig config(Json json, FieldValidationContext at) {
    return union(
        "QuantizationConfig",
        json,
        value -> {
          var kinds = JsonObjectAccessor.of(value, "QuantizationConfig");
          var kind = kinds.firstOf(List.of("scalar", "product", "binary", "turbo"));
          return settings(
              kind, kinds.required(kind, one -> JsonObjectAccessor.of(one, kind)), at.member(kind));
        });
  }

  private static QuantizationConfig settings(
      String kind, JsonObjectAccessor fields, FieldValidationContext at) {
    return switch (kind) {
      case "scalar" -> {
        fields.required("type", ScalarType.class);
        yield fields.settings(Scalar.class, at);
      }
      case "product" ->
          fields.settings(
              Product.class,
              at,
              Map.of("compression", () -> fields.required("compression", Compression.class)));
      case "binary" -> fields.settings(Binary.class, at);
      default -> fields.settings(Turbo.class, at);
    };
  }

  /** Reads a quantization update: new settings, or {@code "Disabled"}. */
  static QuantizationDiff diff(Json json, FieldValidationContext at) {
    return union(
        "QuantizationConfigDiff",
        json,
        value -> {
          if (value instanceof Json.Text(var word) && word.equals("Disabled")) {
            return new QuantizationDiff.Disabled();
          }
          return new QuantizationDiff.Replace(config(value, at));
        });
  }
}
