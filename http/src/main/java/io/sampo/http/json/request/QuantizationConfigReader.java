package io.sampo.http.json.request;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.Binary;
import io.sampo.storage.schema.QuantizationConfig.Bits;
import io.sampo.storage.schema.QuantizationConfig.Compression;
import io.sampo.storage.schema.QuantizationConfig.Encoding;
import io.sampo.storage.schema.QuantizationConfig.Product;
import io.sampo.storage.schema.QuantizationConfig.QueryEncoding;
import io.sampo.storage.schema.QuantizationConfig.Scalar;
import io.sampo.storage.schema.QuantizationConfig.Turbo;

/** Reads quantization settings: scalar, product, binary or turbo. */
final class QuantizationConfigReader {
  private enum ScalarType {
    INT8
  }

  private QuantizationConfigReader() {}

  static QuantizationConfig config(Json json, FieldValidationContext at) {
    return JsonValueConverters.variant(
        JsonValueConverters.noVariantOf("QuantizationConfig"),
        json,
        value -> {
          var fields = JsonObjectAccessor.of(value, "QuantizationConfig");
          if (fields.has("scalar")) {
            return fields.required("scalar", scalar -> scalar(scalar, at.member("scalar")));
          }
          if (fields.has("product")) {
            return fields.required("product", QuantizationConfigReader::product);
          }
          if (fields.has("binary")) {
            return fields.required("binary", QuantizationConfigReader::binary);
          }
          return fields.required("turbo", QuantizationConfigReader::turbo);
        });
  }

  /** Reads a quantization update: new settings, or {@code "Disabled"}. */
  static QuantizationDiff diff(Json json, FieldValidationContext at) {
    return JsonValueConverters.variant(
        JsonValueConverters.noVariantOf("QuantizationConfigDiff"),
        json,
        value -> {
          if (value instanceof Json.Text(var word) && word.equals("Disabled")) {
            return new QuantizationDiff.Disabled();
          }
          return new QuantizationDiff.Replace(config(value, at));
        });
  }

  private static QuantizationConfig scalar(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "ScalarQuantizationConfig");
    fields.required("type", ScalarType.class);
    var quantile = fields.optional("quantile", JsonValueConverters::f32);
    if (quantile != null) {
      at.check(quantile.doubleValue(), "quantile", RequestValidationLimits.QUANTILE);
    }
    return new Scalar(
        quantile,
        fields.optional("always_ram", JsonValueConverters::bool),
        fields.optional("memory", Memory.class));
  }

  private static QuantizationConfig product(Json json) {
    var fields = JsonObjectAccessor.of(json, "ProductQuantizationConfig");
    return new Product(
        fields.required("compression", Compression.class),
        fields.optional("always_ram", JsonValueConverters::bool),
        fields.optional("memory", Memory.class));
  }

  private static QuantizationConfig binary(Json json) {
    var fields = JsonObjectAccessor.of(json, "BinaryQuantizationConfig");
    return new Binary(
        fields.optional("always_ram", JsonValueConverters::bool),
        fields.optional("memory", Memory.class),
        fields.optional("encoding", Encoding.class),
        fields.optional("query_encoding", QueryEncoding.class));
  }

  private static QuantizationConfig turbo(Json json) {
    var fields = JsonObjectAccessor.of(json, "TurboQuantizationConfig");
    return new Turbo(
        fields.optional("bits", Bits.class),
        fields.optional("always_ram", JsonValueConverters::bool),
        fields.optional("memory", Memory.class));
  }
}
