package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.ProtoFields.set;

import com.google.protobuf.Message;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.schema.CollectionDiff.QuantizationDiff;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.QueryEncoding;
import io.sampo.storage.schema.StrictModeConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps the settings whose messages differ from their records, in both directions. */
final class SettingsMapper {
  private SettingsMapper() {}

  /** Maps a {@code QuantizationConfig}, or a diff that has the same alternatives. */
  static QuantizationConfig quantization(Message config) {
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

  static QuantizationDiff quantizationDiff(Collections.QuantizationConfigDiff diff) {
    return diff.hasDisabled()
        ? new QuantizationDiff.Disabled()
        : new QuantizationDiff.Replace(quantization(diff));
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

  static Collections.QuantizationConfig quantization(QuantizationConfig config) {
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

  static OptimizersConfig optimizers(Collections.OptimizersConfigDiff optimizers) {
    return ProtoFields.read(
        optimizers,
        OptimizersConfig.class,
        Map.of("max_optimization_threads", () -> threads(optimizers)));
  }

  private static @Nullable OptimizationThreads threads(
      Collections.OptimizersConfigDiff optimizers) {
    if (optimizers.hasMaxOptimizationThreads()) {
      var threads = optimizers.getMaxOptimizationThreads();
      return switch (threads.getVariantCase()) {
        case VALUE -> new OptimizationThreads.Fixed(ProtoFields.saturated(threads.getValue()));
        case SETTING -> new OptimizationThreads.Auto();
        case VARIANT_NOT_SET ->
            throw new InvalidArgumentException("Malformed max_optimization_threads");
      };
    }
    return optimizers.hasDeprecatedMaxOptimizationThreads()
        ? new OptimizationThreads.Fixed(
            ProtoFields.saturated(optimizers.getDeprecatedMaxOptimizationThreads()))
        : null;
  }

  /** Maps optimizer settings to their message. An unset thread limit becomes {@code Auto}. */
  static Collections.OptimizersConfigDiff optimizers(OptimizersConfig optimizers) {
    var result = Collections.OptimizersConfigDiff.newBuilder();
    ProtoFields.write(optimizers, result, "max_optimization_threads");
    var threads = result.getMaxOptimizationThreadsBuilder();
    switch (optimizers.maxOptimizationThreads()) {
      case OptimizationThreads.Fixed(var count) -> threads.setValue(count);
      case OptimizationThreads.Auto() ->
          threads.setSetting(Collections.MaxOptimizationThreads.Setting.Auto);
      case null -> threads.setSetting(Collections.MaxOptimizationThreads.Setting.Auto);
    }
    return result.build();
  }

  static StrictModeConfig strictMode(Collections.StrictModeConfig strict) {
    return ProtoFields.read(
        strict,
        StrictModeConfig.class,
        Map.of(
            "multivector_max_vectors",
                () ->
                    strict.hasMultivectorConfig()
                        ? limits(
                            strict.getMultivectorConfig().getMultivectorConfigMap(), "max_vectors")
                        : null,
            "sparse_max_length",
                () ->
                    strict.hasSparseConfig()
                        ? limits(strict.getSparseConfig().getSparseConfigMap(), "max_length")
                        : null));
  }

  /** Reads the limit in {@code field} for each vector that has one. */
  private static Map<String, Long> limits(Map<String, ? extends Message> byVector, String field) {
    var result = new LinkedHashMap<String, Long>();
    byVector.forEach((name, limits) ->
        set(ProtoFields.get(limits, field, Long.class), limit -> result.put(name, limit)));
    return result;
  }

  static Collections.StrictModeConfig strictMode(StrictModeConfig strict) {
    var result = Collections.StrictModeConfig.newBuilder();
    ProtoFields.write(strict, result, "multivector_max_vectors", "sparse_max_length");
    if (strict.multivectorMaxVectors() != null) {
      var multi = result.getMultivectorConfigBuilder();
      strict
          .multivectorMaxVectors()
          .forEach((name, limit) ->
              multi.putMultivectorConfig(
                  name,
                  Collections.StrictModeMultivector.newBuilder().setMaxVectors(limit).build()));
    }
    if (strict.sparseMaxLength() != null) {
      var sparse = result.getSparseConfigBuilder();
      strict
          .sparseMaxLength()
          .forEach((name, limit) ->
              sparse.putSparseConfig(
                  name, Collections.StrictModeSparse.newBuilder().setMaxLength(limit).build()));
    }
    return result.build();
  }
}
