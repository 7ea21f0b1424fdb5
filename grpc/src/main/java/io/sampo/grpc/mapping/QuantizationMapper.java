package io.sampo.grpc.mapping;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.QueryEncoding;
import java.util.Map;

/** Maps quantization settings between protobuf and the model. */
final class QuantizationMapper {
  private QuantizationMapper() {}

  static QuantizationConfig config(Collections.QuantizationConfig config) {
    return switch (config.getQuantizationCase()) {
      case SCALAR -> scalar(config.getScalar());
      case PRODUCT -> product(config.getProduct());
      case BINARY -> binary(config.getBinary());
      case TURBOQUANT -> turbo(config.getTurboquant());
      case QUANTIZATION_NOT_SET ->
          throw new InvalidArgumentException("Unable to convert quantization config");
    };
  }

  static QuantizationDiff diff(Collections.QuantizationConfigDiff diff) {
    return switch (diff.getQuantizationCase()) {
      case SCALAR -> new QuantizationDiff.Replace(scalar(diff.getScalar()));
      case PRODUCT -> new QuantizationDiff.Replace(product(diff.getProduct()));
      case BINARY -> new QuantizationDiff.Replace(binary(diff.getBinary()));
      case TURBOQUANT -> new QuantizationDiff.Replace(turbo(diff.getTurboquant()));
      case DISABLED -> new QuantizationDiff.Disabled();
      case QUANTIZATION_NOT_SET ->
          throw new InvalidArgumentException("Unable to convert quantization config");
    };
  }

  private static QuantizationConfig scalar(Collections.ScalarQuantization scalar) {
    if (scalar.getType() != Collections.QuantizationType.Int8) {
      throw new InvalidArgumentException("Unknown quantization type: " + scalar.getTypeValue());
    }
    return ProtoFields.read(scalar, QuantizationConfig.Scalar.class);
  }

  private static QuantizationConfig product(Collections.ProductQuantization product) {
    return ProtoFields.read(product, QuantizationConfig.Product.class);
  }

  private static QuantizationConfig binary(Collections.BinaryQuantization binary) {
    return ProtoFields.read(
        binary,
        QuantizationConfig.Binary.class,
        Map.of(
            "queryEncoding",
            () -> binary.hasQueryEncoding() ? queryEncoding(binary.getQueryEncoding()) : null));
  }

  private static QueryEncoding queryEncoding(Collections.BinaryQuantizationQueryEncoding encoding) {
    var setting = ProtoFields.get(encoding, "setting", QueryEncoding.class);
    return setting == null ? QueryEncoding.DEFAULT : setting;
  }

  private static QuantizationConfig turbo(Collections.TurboQuantization turbo) {
    return ProtoFields.read(turbo, QuantizationConfig.Turbo.class);
  }

  static Collections.QuantizationConfig config(QuantizationConfig config) {
    var result = Collections.QuantizationConfig.newBuilder();
    switch (config) {
      case QuantizationConfig.Scalar scalar ->
          ProtoFields.write(scalar, result.getScalarBuilder())
              .setType(Collections.QuantizationType.Int8);
      case QuantizationConfig.Product product ->
          ProtoFields.write(product, result.getProductBuilder());
      case QuantizationConfig.Turbo turbo ->
          ProtoFields.write(turbo, result.getTurboquantBuilder());
      case QuantizationConfig.Binary binary -> {
        var builder = ProtoFields.write(binary, result.getBinaryBuilder(), "queryEncoding");
        if (binary.queryEncoding() != null) {
          ProtoFields.put(builder.getQueryEncodingBuilder(), "setting", binary.queryEncoding());
        }
      }
    }
    return result.build();
  }
}
