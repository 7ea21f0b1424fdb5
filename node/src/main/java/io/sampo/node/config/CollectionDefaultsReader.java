package io.sampo.node.config;

import static io.sampo.runtime.settings.ConfigType.FLAG;
import static io.sampo.runtime.settings.ConfigType.atLeast;
import static io.sampo.runtime.settings.ConfigType.integer;
import static io.sampo.runtime.settings.ConfigType.longInteger;
import static io.sampo.runtime.settings.ConfigType.oneOf;

import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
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

  private static final ConfigKey<Long> WAL_CAPACITY =
      KEYS.declare("storage.wal.wal_capacity_mb", longInteger(1, 4096), 32);
  private static final ConfigKey<Long> WAL_SEGMENTS_AHEAD =
      KEYS.declare("storage.wal.wal_segments_ahead", longInteger(0, 1024), 0);
  private static final ConfigKey<Long> WAL_RETAIN_CLOSED =
      KEYS.declare("storage.wal.wal_retain_closed", longInteger(1, 1024), 1);

  private static final ConfigKey<Long> M =
      KEYS.declare("storage.hnsw_index.m", longInteger(0, 10_000), 16);
  private static final ConfigKey<Long> EF_CONSTRUCT =
      KEYS.declare("storage.hnsw_index.ef_construct", longInteger(4, 1_000_000), 100);
  private static final ConfigKey<Long> FULL_SCAN_THRESHOLD =
      KEYS.alias(
          "storage.hnsw_index.full_scan_threshold",
          KEYS.declare("storage.hnsw_index.full_scan_threshold_kb", atLeast(10), 10_000));
  private static final ConfigKey<Long> INDEXING_THREADS =
      KEYS.declare("storage.hnsw_index.max_indexing_threads", longInteger(0, 1024), 0);
  private static final ConfigKey<Boolean> INDEX_ON_DISK =
      KEYS.declare("storage.hnsw_index.on_disk", FLAG, false);
  private static final ConfigKey<Optional<Long>> PAYLOAD_M =
      KEYS.optional("storage.hnsw_index.payload_m", longInteger(0, 10_000));
  private static final ConfigKey<Optional<Boolean>> INLINE_STORAGE =
      KEYS.optional("storage.hnsw_index.inline_storage", FLAG);
  private static final ConfigKey<Optional<Memory>> INDEX_MEMORY =
      KEYS.optional("storage.hnsw_index.memory", oneOf(Memory.values()));
  private static final ConfigKey<Optional<HnswConfig.Algorithm>> ALGORITHM =
      KEYS.optional("storage.hnsw_index.indexing_algorithm", oneOf(HnswConfig.Algorithm.values()));
  private static final ConfigKey<Optional<HnswConfig.Effort>> EFFORT =
      KEYS.optional("storage.hnsw_index.indexing_effort", oneOf(HnswConfig.Effort.values()));

  private static final OptimizerKeys OPTIMIZERS =
      new OptimizerKeys(KEYS, "storage.optimizers.", OptimizersConfig.DEFAULTS);
  static final OptimizerKeys OPTIMIZERS_OVERWRITE =
      new OptimizerKeys(KEYS, "storage.optimizers_overwrite.", OptimizersConfig.UNSET);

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
        hnsw(from),
        OPTIMIZERS.read(from),
        new WalConfig(
            from.get(WAL_CAPACITY), from.get(WAL_SEGMENTS_AHEAD), from.get(WAL_RETAIN_CLOSED)),
        quantization(from),
        strictMode.equals(StrictModeConfig.UNSET) ? null : strictMode);
  }

  private static HnswConfig hnsw(MergedConfig from) {
    var method =
        new HnswConfig(
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            from.orNull(ALGORITHM),
            from.orNull(EFFORT));
    // Apply the indexing algorithm and effort as an update on top of the other settings, so that
    // indexing_effort overrides the default ef_construct.
    return method.over(
        new HnswConfig(
            from.get(M),
            from.get(EF_CONSTRUCT),
            from.get(FULL_SCAN_THRESHOLD),
            from.get(INDEXING_THREADS),
            from.get(INDEX_ON_DISK),
            from.orNull(PAYLOAD_M),
            from.orNull(INLINE_STORAGE),
            from.orNull(INDEX_MEMORY)));
  }
}
