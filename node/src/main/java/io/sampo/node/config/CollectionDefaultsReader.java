package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.decimal;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.longInteger;
import static io.sampo.runtime.settings.ConfigType.oneOf;

import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the default settings for new collections from the configuration. */
final class CollectionDefaultsReader {
  static final KeyGroup KEYS = new KeyGroup();

  private static final ConfigKey<Optional<Integer>> SHARDS =
      KEYS.optional("storage.collection.shard_number", integer(1, 1024));
  private static final ConfigKey<Optional<Integer>> SHARDS_PER_NODE =
      KEYS.optional("storage.collection.shard_number_per_node", integer(1, 1024));
  private static final ConfigKey<Optional<Integer>> REPLICATION_FACTOR =
      KEYS.optional("storage.collection.replication_factor", integer(1, 1024));
  private static final ConfigKey<Integer> WRITE_CONSISTENCY_FACTOR =
      KEYS.declare("storage.collection.write_consistency_factor", integer(1, 1024), 1);
  private static final ConfigKey<Boolean> PAYLOAD_ON_DISK =
      KEYS.declare("storage.on_disk_payload", FLAG, true);
  private static final ConfigKey<Optional<Memory>> PAYLOAD_MEMORY =
      KEYS.optional("storage.payload.memory", oneOf(Memory.COLD, Memory.CACHED));
  private static final ConfigKey<Optional<Boolean>> VECTORS_ON_DISK =
      KEYS.optional("storage.collection.vectors.on_disk", FLAG);
  private static final ConfigKey<Optional<Memory>> VECTORS_MEMORY =
      KEYS.optional("storage.collection.vectors.memory", oneOf(Memory.COLD, Memory.CACHED));

  private static final RecordKeys<WalConfig> WAL =
      new RecordKeys<>(
          WalConfig.class,
          List.of(
              KEYS.declare("storage.wal.wal_capacity_mb", longInteger(1, 4096), 32),
              KEYS.declare("storage.wal.wal_segments_ahead", longInteger(0, 1024), 0),
              KEYS.declare("storage.wal.wal_retain_closed", longInteger(1, 1024), 1)));

  private static final String INDEX = "storage.hnsw_index.";
  private static final RecordKeys<HnswConfig> HNSW =
      new RecordKeys<>(
          HnswConfig.class,
          List.of(
              KEYS.declare(INDEX + "m", longInteger(0, 10_000), 16),
              KEYS.declare(INDEX + "ef_construct", longInteger(4, 1_000_000), 100),
              KEYS.alias(
                  INDEX + "full_scan_threshold",
                  KEYS.declare(INDEX + "full_scan_threshold_kb", atLeast(10), 10_000)),
              KEYS.declare(INDEX + "max_indexing_threads", longInteger(0, 1024), 0),
              KEYS.declare(INDEX + "on_disk", FLAG, false),
              KEYS.optional(INDEX + "payload_m", longInteger(0, 10_000)),
              KEYS.optional(INDEX + "inline_storage", FLAG),
              KEYS.optional(INDEX + "memory", oneOf(Memory.values()))));

  /**
   * An update on top of {@link #HNSW}, so that indexing_effort overrides the default ef_construct.
   */
  private static final RecordKeys<HnswConfig> INDEXING_METHOD =
      new RecordKeys<>(
          HnswConfig.class,
          List.of(
              KEYS.optional(INDEX + "indexing_algorithm", oneOf(HnswConfig.Algorithm.values())),
              KEYS.optional(INDEX + "indexing_effort", oneOf(HnswConfig.Effort.values()))));

  private static final RecordKeys<OptimizersConfig> OPTIMIZERS =
      optimizers("storage.optimizers.", OptimizersConfig.DEFAULTS);
  static final RecordKeys<OptimizersConfig> OPTIMIZERS_OVERWRITE =
      optimizers("storage.optimizers_overwrite.", OptimizersConfig.UNSET);

  private static final RecordKeys<StrictModeConfig> STRICT_MODE =
      new RecordKeys<>(KEYS, "storage.collection.strict_mode", StrictModeConfig.class);

  private static final String QUANTIZATION = "storage.collection.quantization";
  private static final List<RecordKeys<? extends QuantizationConfig>> QUANTIZATIONS =
      List.of(
          new RecordKeys<>(KEYS, QUANTIZATION + ".scalar", QuantizationConfig.Scalar.class),
          new RecordKeys<>(KEYS, QUANTIZATION + ".product", QuantizationConfig.Product.class),
          new RecordKeys<>(KEYS, QUANTIZATION + ".binary", QuantizationConfig.Binary.class),
          new RecordKeys<>(KEYS, QUANTIZATION + ".turbo", QuantizationConfig.Turbo.class));

  static {
    KEYS.optional(QUANTIZATION + ".scalar.type", oneOf("int8"));
  }

  private CollectionDefaultsReader() {}

  /** Declares the keys of optimizer settings whose names start with {@code section}. */
  private static RecordKeys<OptimizersConfig> optimizers(String section, OptimizersConfig builtIn) {
    var threads = longInteger(0, 1024).map(OptimizationThreads.Fixed::new);
    List<ConfigKey<?>> keys =
        List.of(
            KEYS.optional(section + "deleted_threshold", decimal(0, 1), builtIn.deletedThreshold()),
            KEYS.optional(
                section + "vacuum_min_vector_number",
                atLeast(100),
                builtIn.vacuumMinVectorNumber()),
            KEYS.optional(
                section + "default_segment_number",
                longInteger(0, 1024),
                builtIn.defaultSegmentNumber()),
            size(section + "max_segment_size", 1, builtIn.maxSegmentSize()),
            size(section + "memmap_threshold", 0, builtIn.memmapThreshold()),
            size(section + "indexing_threshold", 0, builtIn.indexingThreshold()),
            KEYS.optional(
                section + "flush_interval_sec", longInteger(1, 86_400), builtIn.flushIntervalSec()),
            KEYS.optional(section + "max_optimization_threads", threads),
            KEYS.optional(section + "prevent_unoptimized", FLAG));
    return new RecordKeys<>(OptimizersConfig.class, keys);
  }

  /** Declares a size in KB, whose name may leave out the unit. */
  private static ConfigKey<Optional<Long>> size(String name, long min, @Nullable Long builtIn) {
    return KEYS.alias(name, KEYS.optional(name + "_kb", atLeast(min), builtIn));
  }

  static void check(MergedConfig from) {
    var kinds =
        quantizations(from).map(kind -> kind.section().replace(QUANTIZATION + '.', "")).toList();
    if (kinds.size() > 1) {
      from.reject(QUANTIZATION + " must name one kind, but names " + String.join(" and ", kinds));
    } else if (quantization(from) instanceof QuantizationConfig.Product product
        && product.compression() == null) {
      from.reject(QUANTIZATION + ".product.compression is not given");
    }
  }

  private static Stream<RecordKeys<? extends QuantizationConfig>> quantizations(MergedConfig from) {
    return QUANTIZATIONS.stream().filter(kind -> from.hasSection(kind.section()));
  }

  private static @Nullable QuantizationConfig quantization(MergedConfig from) {
    return quantizations(from).findFirst().map(kind -> kind.read(from)).orElse(null);
  }

  /** Reads a configuration that has passed {@link #check}. */
  static CollectionDefaults defaults(MergedConfig from) {
    var strictMode = STRICT_MODE.read(from);
    return new CollectionDefaults(
        from.orNull(SHARDS),
        from.get(SHARDS_PER_NODE).orElse(1),
        from.orNull(REPLICATION_FACTOR),
        from.get(WRITE_CONSISTENCY_FACTOR),
        from.get(PAYLOAD_ON_DISK),
        from.orNull(PAYLOAD_MEMORY),
        from.orNull(VECTORS_ON_DISK),
        from.orNull(VECTORS_MEMORY),
        INDEXING_METHOD.read(from).over(HNSW.read(from)),
        OPTIMIZERS.read(from),
        WAL.read(from),
        quantization(from),
        strictMode.equals(StrictModeConfig.UNSET) ? null : strictMode);
  }
}
