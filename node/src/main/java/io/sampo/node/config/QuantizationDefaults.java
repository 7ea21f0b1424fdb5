package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.decimal;
import static io.sampo.runtime.settings.ConfigType.oneOf;

import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.Bits;
import io.sampo.storage.schema.QuantizationConfig.Compression;
import io.sampo.storage.schema.QuantizationConfig.Encoding;
import io.sampo.storage.schema.QuantizationConfig.QueryEncoding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the default quantization of new collections. */
final class QuantizationDefaults {
  static final KeyGroup KEYS = new KeyGroup();

  private static final String SECTION = "storage.collection.quantization";
  private static final Kind SCALAR = declare("scalar");
  private static final Kind PRODUCT = declare("product");
  private static final Kind BINARY = declare("binary");
  private static final Kind TURBO = declare("turbo");

  static {
    KEYS.optional(SECTION + ".scalar.type", oneOf("int8"));
  }

  private static final ConfigKey<Optional<Float>> QUANTILE =
      KEYS.optional(SECTION + ".scalar.quantile", decimal(0.5, 1).map(Double::floatValue));
  private static final ConfigKey<Optional<Compression>> COMPRESSION =
      KEYS.optional(SECTION + ".product.compression", oneOf(Compression.values()));
  private static final ConfigKey<Optional<Encoding>> ENCODING =
      KEYS.optional(SECTION + ".binary.encoding", oneOf(Encoding.values()));
  private static final ConfigKey<Optional<QueryEncoding>> QUERY_ENCODING =
      KEYS.optional(SECTION + ".binary.query_encoding", oneOf(QueryEncoding.values()));
  private static final ConfigKey<Optional<Bits>> BITS =
      KEYS.optional(SECTION + ".turbo.bits", oneOf(Bits.values()));

  /** A kind of quantization, with the keys that all kinds have. */
  private record Kind(
      String name, ConfigKey<Optional<Boolean>> ram, ConfigKey<Optional<Memory>> memory) {
    boolean isIn(MergedConfig config) {
      return config.hasSection(SECTION + '.' + name);
    }
  }

  private QuantizationDefaults() {}

  private static Kind declare(String kind) {
    return new Kind(
        kind,
        KEYS.optional(SECTION + '.' + kind + ".always_ram", FLAG),
        KEYS.optional(SECTION + '.' + kind + ".memory", oneOf(Memory.values())));
  }

  static List<ConfigError> faults(MergedConfig from) {
    var kinds =
        Stream.of(SCALAR, PRODUCT, BINARY, TURBO)
            .filter(kind -> kind.isIn(from))
            .map(Kind::name)
            .toList();
    if (kinds.size() > 1) {
      return List.of(
          new ConfigError(
              SECTION + " must name one kind, but names " + String.join(" and ", kinds)));
    }
    return PRODUCT.isIn(from) && from.get(COMPRESSION).isEmpty()
        ? List.of(new ConfigError(COMPRESSION + " is not given"))
        : List.of();
  }

  /**
   * Reads a configuration that has no {@link #faults}. Returns {@code null} if it names no kind.
   */
  static @Nullable QuantizationConfig of(MergedConfig from) {
    if (SCALAR.isIn(from)) {
      return new QuantizationConfig.Scalar(
          from.orNull(QUANTILE), from.orNull(SCALAR.ram()), from.orNull(SCALAR.memory()));
    }
    if (PRODUCT.isIn(from)) {
      return new QuantizationConfig.Product(
          from.get(COMPRESSION).orElseThrow(),
          from.orNull(PRODUCT.ram()),
          from.orNull(PRODUCT.memory()));
    }
    if (BINARY.isIn(from)) {
      return new QuantizationConfig.Binary(
          from.orNull(BINARY.ram()),
          from.orNull(BINARY.memory()),
          from.orNull(ENCODING),
          from.orNull(QUERY_ENCODING));
    }
    return TURBO.isIn(from)
        ? new QuantizationConfig.Turbo(
            from.orNull(BITS), from.orNull(TURBO.ram()), from.orNull(TURBO.memory()))
        : null;
  }
}
