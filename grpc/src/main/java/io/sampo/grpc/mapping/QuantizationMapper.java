package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.QueryEncoding;

/** Maps quantization settings between protobuf and the model. */
final class QuantizationMapper {
  private QuantizationMapper() {}

  /** Maps a {@code QuantizationConfig}, or a diff that has the same alternatives. */
  static QuantizationConfig config(Message config) {
    var kind = config.getAllFields().values().stream().findFirst().orElse(config);
    return switch (kind) {
      case Collections.ScalarQuantization scalar -> scalar(scalar);
      case Collections.ProductQuantization product ->
          ProtoFields.read(product, QuantizationConfig.Product.class);
      case Collections.BinaryQuantization binary ->
          ProtoFields.read(binary, QuantizationConfig.Binary.class);
      case Collections.TurboQuantization turbo ->
          ProtoFields.read(turbo, QuantizationConfig.Turbo.class);
      default -> throw new InvalidArgumentException("Unable to convert quantization config");
    };
  }

  static QuantizationDiff diff(Collections.QuantizationConfigDiff diff) {
    return diff.hasDisabled()
        ? new QuantizationDiff.Disabled()
        : new QuantizationDiff.Replace(config(diff));
  }

  private static QuantizationConfig scalar(Collections.ScalarQuantization scalar) {
    if (scalar.getType() != Collections.QuantizationType.Int8) {
      throw new InvalidArgumentException("Unknown quantization type: " + scalar.getTypeValue());
    }
    return ProtoFields.read(scalar, QuantizationConfig.Scalar.class);
  }

  static QueryEncoding queryEncoding(Collections.BinaryQuantizationQueryEncoding encoding) {
    var setting = ProtoFields.get(encoding, "setting", QueryEncoding.class);
    return setting == null ? QueryEncoding.DEFAULT : setting;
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
        var builder = ProtoFields.write(binary, result.getBinaryBuilder(), "query_encoding");
        if (binary.queryEncoding() != null) {
          ProtoFields.put(builder.getQueryEncodingBuilder(), "setting", binary.queryEncoding());
        }
      }
    }
    return result.build();
  }
}
