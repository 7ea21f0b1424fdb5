package io.sampo.node.config;

import io.sampo.cluster.data.collection.CollectionDefaults;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.WalConfig;
import java.util.List;
import java.util.Objects;

/** Reads the default settings for new collections from the configuration. */
final class CollectionDefaultsReader {
  static final String QUANTIZATION = "storage.collection.quantization.";
  static final List<String> QUANTIZATIONS = List.of("scalar", "product", "binary", "turbo");

  private CollectionDefaultsReader() {}

  /** Returns the errors in the default quantization settings. */
  static List<ConfigError> faults(MergedConfig from) {
    var kinds = quantizations(from);
    if (kinds.size() > 1) {
      return List.of(
          new ConfigError(
              "storage.collection.quantization must name one kind, but names "
                  + String.join(" and ", kinds)));
    }
    var compression = QUANTIZATION + "product.compression";
    return kinds.contains("product") && from.optionalText(compression).isEmpty()
        ? List.of(new ConfigError(compression + " is not given"))
        : List.of();
  }

  static CollectionDefaults defaults(MergedConfig from) {
    var strict = strictMode(from, "storage.collection.strict_mode.");
    return new CollectionDefaults(
        from.intOrNull("storage.collection.shard_number"),
        Objects.requireNonNullElse(from.intOrNull("storage.collection.shard_number_per_node"), 1),
        (int) from.whole("storage.collection.replication_factor"),
        (int) from.whole("storage.collection.write_consistency_factor"),
        from.flag("storage.on_disk_payload"),
        from.wordOrNull("storage.payload.memory", Memory.class),
        from.flagOrNull("storage.collection.vectors.on_disk"),
        from.wordOrNull("storage.collection.vectors.memory", Memory.class),
        hnsw(from),
        optimizers(from, "storage.optimizers."),
        new WalConfig(
            from.whole("storage.wal.wal_capacity_mb"),
            from.whole("storage.wal.wal_segments_ahead"),
            from.whole("storage.wal.wal_retain_closed")),
        quantizations(from).stream().map(kind -> quantization(from, kind)).findFirst().orElse(null),
        strict.equals(StrictModeConfig.UNSET) ? null : strict);
  }

  static OptimizersConfig optimizers(MergedConfig from, String section) {
    var threads = from.wholeOrNull(section + "max_optimization_threads");
    return new OptimizersConfig(
        from.decimalOrNull(section + "deleted_threshold"),
        from.wholeOrNull(section + "vacuum_min_vector_number"),
        from.wholeOrNull(section + "default_segment_number"),
        from.wholeOrNull(section + "max_segment_size_kb"),
        from.wholeOrNull(section + "memmap_threshold_kb"),
        from.wholeOrNull(section + "indexing_threshold_kb"),
        from.wholeOrNull(section + "flush_interval_sec"),
        threads == null ? null : new OptimizationThreads.Fixed(threads),
        from.flagOrNull(section + "prevent_unoptimized"));
  }

  private static List<String> quantizations(MergedConfig from) {
    return QUANTIZATIONS.stream().filter(kind -> from.hasSection(QUANTIZATION + kind)).toList();
  }

  private static QuantizationConfig quantization(MergedConfig from, String kind) {
    var section = QUANTIZATION + kind + '.';
    var ram = from.flagOrNull(section + "always_ram");
    var memory = from.wordOrNull(section + "memory", Memory.class);
    var quantile = from.decimalOrNull(section + "quantile");
    return switch (kind) {
      case "scalar" ->
          new QuantizationConfig.Scalar(
              quantile == null ? null : quantile.floatValue(), ram, memory);
      case "product" ->
          new QuantizationConfig.Product(
              Objects.requireNonNull(
                  from.wordOrNull(section + "compression", QuantizationConfig.Compression.class)),
              ram,
              memory);
      case "binary" ->
          new QuantizationConfig.Binary(
              ram,
              memory,
              from.wordOrNull(section + "encoding", QuantizationConfig.Encoding.class),
              from.wordOrNull(section + "query_encoding", QuantizationConfig.QueryEncoding.class));
      case "turbo" ->
          new QuantizationConfig.Turbo(
              from.wordOrNull(section + "bits", QuantizationConfig.Bits.class), ram, memory);
      default -> throw new IllegalArgumentException("no quantization: " + kind);
    };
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
            from.wordOrNull("storage.hnsw_index.indexing_algorithm", HnswConfig.Algorithm.class),
            from.wordOrNull("storage.hnsw_index.indexing_effort", HnswConfig.Effort.class));
    // Apply the indexing algorithm and effort as an update on top of the other settings, so that
    // indexing_effort overrides the default ef_construct.
    return method.over(
        new HnswConfig(
            from.whole("storage.hnsw_index.m"),
            from.whole("storage.hnsw_index.ef_construct"),
            from.whole("storage.hnsw_index.full_scan_threshold_kb"),
            from.whole("storage.hnsw_index.max_indexing_threads"),
            from.flag("storage.hnsw_index.on_disk"),
            from.wholeOrNull("storage.hnsw_index.payload_m"),
            from.flagOrNull("storage.hnsw_index.inline_storage"),
            from.wordOrNull("storage.hnsw_index.memory", Memory.class)));
  }

  private static StrictModeConfig strictMode(MergedConfig from, String section) {
    return new StrictModeConfig(
        from.flagOrNull(section + "enabled"),
        from.wholeOrNull(section + "max_query_limit"),
        from.wholeOrNull(section + "max_timeout"),
        from.flagOrNull(section + "unindexed_filtering_retrieve"),
        from.flagOrNull(section + "unindexed_filtering_update"),
        from.wholeOrNull(section + "search_max_hnsw_ef"),
        from.flagOrNull(section + "search_allow_exact"),
        from.decimalOrNull(section + "search_max_oversampling"),
        from.wholeOrNull(section + "upsert_max_batchsize"),
        from.wholeOrNull(section + "search_max_batchsize"),
        from.wholeOrNull(section + "max_collection_vector_size_bytes"),
        from.wholeOrNull(section + "max_collection_payload_size_bytes"),
        from.wholeOrNull(section + "max_points_count"),
        from.wholeOrNull(section + "read_rate_limit"),
        from.wholeOrNull(section + "write_rate_limit"),
        from.wholeOrNull(section + "filter_max_conditions"),
        from.wholeOrNull(section + "condition_max_size"),
        null,
        null,
        from.wholeOrNull(section + "max_payload_index_count"),
        from.wholeOrNull(section + "max_resident_memory_percent"),
        from.flagOrNull(section + "require_tenant_filter"));
  }
}
