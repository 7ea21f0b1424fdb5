package io.sampo.node.config;

import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.inference.ProviderFormat;
import io.sampo.node.config.ConfigKey.Support;
import io.sampo.shard.actor.ResidencySettings;
import io.sampo.storage.engine.Scrubber;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.KeySuggester;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.QuantizationConfig;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * All configuration keys, with their types, defaults and whether they are implemented. Each
 * implemented key is described in {@code conf/config.yaml}; the configuration reference is
 * generated from both.
 */
final class ConfigKeyRegistry {
  private static final long MAX = Long.MAX_VALUE;
  private static final Support EFFECTIVE = new Support.Effective();
  private static final Support LATER = new Support.NoEffectYet();

  /** The section whose keys stand for those of every model provider, whatever its name. */
  private static final String ANY_PROVIDER = "inference.providers.name";

  /** Matches a section that the operator names. */
  private static final Pattern NAMED = Pattern.compile("^(inference\\.providers|remotes)\\.[^.]+");

  private static final Map<String, ConfigKey> KEYS = new LinkedHashMap<>();
  private static final Map<String, String> OTHER_NAMES = new LinkedHashMap<>();
  private static final Set<String> FORMATS = words("text", "json");

  static {
    add("log_level", new ConfigValueType.LogLevel(), "INFO", EFFECTIVE);
    add("logger.format", new ConfigValueType.OneOf(FORMATS), "text", EFFECTIVE);
    optional("logger.log_level", new ConfigValueType.LogLevel(), EFFECTIVE);
    optional("logger.span_events", new ConfigValueType.Tree(), LATER);
    optional("logger.color", new ConfigValueType.Text(), LATER);
    add("logger.on_disk.enabled", new ConfigValueType.Flag(), false, EFFECTIVE);
    optional("logger.on_disk.log_file", new ConfigValueType.Text(), EFFECTIVE);
    optional("logger.on_disk.log_level", new ConfigValueType.LogLevel(), EFFECTIVE);
    add("logger.on_disk.format", new ConfigValueType.OneOf(FORMATS), "text", EFFECTIVE);
    optional("logger.on_disk.span_events", new ConfigValueType.Tree(), LATER);
    optional("logger.on_disk.buffer_size_bytes", new ConfigValueType.IntegerRange(1, MAX), LATER);
    optional("tracing.endpoint", new ConfigValueType.Text(), EFFECTIVE);
    secret("tracing.headers", EFFECTIVE);
    optional("tracing.sample_ratio", new ConfigValueType.Decimal(0, 1), EFFECTIVE);
    optional("tracing.service_name", new ConfigValueType.Text(), EFFECTIVE);
    add("telemetry_disabled", new ConfigValueType.Flag(), false, LATER);
    optional("debugger", new ConfigValueType.Tree(), LATER);

    add("storage.storage_path", new ConfigValueType.Text(), "./storage", EFFECTIVE);
    add("storage.snapshots_path", new ConfigValueType.Text(), "./snapshots", EFFECTIVE);
    optional("storage.temp_path", new ConfigValueType.Text(), LATER);
    add(
        "storage.snapshots_config.snapshots_storage",
        new ConfigValueType.OneOf(words("local", "links", "s3")),
        "local",
        EFFECTIVE);
    add(
        "storage.snapshots_config.archive_interval_sec",
        new ConfigValueType.IntegerRange(1, 3600),
        SnapshotSettings.DEFAULT_ARCHIVE_INTERVAL.toSeconds(),
        EFFECTIVE);
    optional("storage.snapshots_config.s3_config.bucket", new ConfigValueType.Text(), EFFECTIVE);
    optional("storage.snapshots_config.s3_config.prefix", new ConfigValueType.Text(), EFFECTIVE);
    optional("storage.snapshots_config.s3_config.region", new ConfigValueType.Text(), EFFECTIVE);
    secret("storage.snapshots_config.s3_config.access_key", EFFECTIVE);
    secret("storage.snapshots_config.s3_config.secret_key", EFFECTIVE);
    optional(
        "storage.snapshots_config.s3_config.endpoint_url", new ConfigValueType.Text(), EFFECTIVE);
    add("storage.on_disk_payload", new ConfigValueType.Flag(), true, EFFECTIVE);
    optional("storage.update_concurrency", new ConfigValueType.IntegerRange(1, MAX), LATER);
    optional("storage.update_queue_size", new ConfigValueType.IntegerRange(1, MAX), LATER);
    add("storage.wal.wal_capacity_mb", new ConfigValueType.IntegerRange(1, 4096), 32L, EFFECTIVE);
    add("storage.wal.wal_segments_ahead", new ConfigValueType.IntegerRange(0, 1024), 0L, EFFECTIVE);
    add("storage.wal.wal_retain_closed", new ConfigValueType.IntegerRange(1, 1024), 1L, EFFECTIVE);
    add(
        "storage.wal.fsync",
        new ConfigValueType.OneOf(words("always", "interval", "never")),
        "always",
        EFFECTIVE);
    add("storage.warm_up", new ConfigValueType.Flag(), true, EFFECTIVE);
    add(
        "storage.scrub_mb_per_sec",
        new ConfigValueType.IntegerRange(0, 1 << 20),
        Scrubber.DEFAULT_BYTES_PER_SECOND >> 20,
        EFFECTIVE);
    add(
        "storage.residency.idle_sec",
        new ConfigValueType.IntegerRange(0, Integer.MAX_VALUE),
        ResidencySettings.DEFAULT_IDLE.toSeconds(),
        EFFECTIVE);
    add(
        "storage.residency.max_open_replicas",
        new ConfigValueType.IntegerRange(0, Integer.MAX_VALUE),
        0L,
        EFFECTIVE);
    add("storage.wal.changes_mb", new ConfigValueType.IntegerRange(0, 1 << 24), 4096L, EFFECTIVE);
    add("storage.wal.history_mb", new ConfigValueType.IntegerRange(0, 1 << 20), 256L, EFFECTIVE);
    add(
        "storage.node_type",
        new ConfigValueType.OneOf(words("Normal", "Listener")),
        "Normal",
        EFFECTIVE);
    optional("storage.recovery_mode", new ConfigValueType.Text(), EFFECTIVE);
    add(
        "storage.performance.max_search_threads",
        new ConfigValueType.IntegerRange(0, 1024),
        0L,
        EFFECTIVE);
    add(
        "storage.performance.optimizer_cpu_budget",
        new ConfigValueType.IntegerRange(-1024, 1024),
        0L,
        EFFECTIVE);
    add(
        "storage.performance.max_optimization_threads",
        new ConfigValueType.IntegerRange(0, 1024),
        0L,
        LATER);
    add(
        "storage.performance.search_timeout_sec",
        new ConfigValueType.IntegerRange(1, 86_400),
        60L,
        EFFECTIVE);
    optional(
        "storage.performance.update_rate_limit",
        new ConfigValueType.IntegerRange(1, Integer.MAX_VALUE),
        EFFECTIVE);
    put(
        "storage.performance.incoming_shard_transfers_limit",
        new ConfigValueType.IntegerRange(0, 1024),
        1L,
        true,
        false,
        EFFECTIVE);
    put(
        "storage.performance.outgoing_shard_transfers_limit",
        new ConfigValueType.IntegerRange(0, 1024),
        1L,
        true,
        false,
        EFFECTIVE);
    add("storage.performance.async_scorer", new ConfigValueType.Flag(), false, LATER);
    optional("storage.performance.load_concurrency", new ConfigValueType.Tree(), LATER);

    add("storage.optimizers.deleted_threshold", new ConfigValueType.Decimal(0, 1), 0.2, EFFECTIVE);
    add(
        "storage.optimizers.vacuum_min_vector_number",
        new ConfigValueType.IntegerRange(100, MAX),
        1000L,
        EFFECTIVE);
    add(
        "storage.optimizers.default_segment_number",
        new ConfigValueType.IntegerRange(0, 1024),
        0L,
        EFFECTIVE);
    optional(
        "storage.optimizers.max_segment_size_kb",
        new ConfigValueType.IntegerRange(1, MAX),
        EFFECTIVE);
    optional(
        "storage.optimizers.memmap_threshold_kb",
        new ConfigValueType.IntegerRange(0, MAX),
        EFFECTIVE);
    add(
        "storage.optimizers.indexing_threshold_kb",
        new ConfigValueType.IntegerRange(0, MAX),
        10_000L,
        EFFECTIVE);
    add(
        "storage.optimizers.flush_interval_sec",
        new ConfigValueType.IntegerRange(1, 86_400),
        5L,
        EFFECTIVE);
    optional(
        "storage.optimizers.max_optimization_threads",
        new ConfigValueType.IntegerRange(0, 1024),
        EFFECTIVE);
    optional("storage.optimizers.prevent_unoptimized", new ConfigValueType.Flag(), EFFECTIVE);
    overwrite("storage.optimizers.", "storage.optimizers_overwrite.");
    add("storage.hnsw_index.m", new ConfigValueType.IntegerRange(0, 10_000), 16L, EFFECTIVE);
    add(
        "storage.hnsw_index.ef_construct",
        new ConfigValueType.IntegerRange(4, 1_000_000),
        100L,
        EFFECTIVE);
    add(
        "storage.hnsw_index.full_scan_threshold_kb",
        new ConfigValueType.IntegerRange(10, MAX),
        10_000L,
        EFFECTIVE);
    add(
        "storage.hnsw_index.max_indexing_threads",
        new ConfigValueType.IntegerRange(0, 1024),
        0L,
        EFFECTIVE);
    add("storage.hnsw_index.on_disk", new ConfigValueType.Flag(), false, EFFECTIVE);
    optional(
        "storage.hnsw_index.payload_m", new ConfigValueType.IntegerRange(0, 10_000), EFFECTIVE);
    optional("storage.hnsw_index.inline_storage", new ConfigValueType.Flag(), EFFECTIVE);
    optional("storage.hnsw_index.memory", oneOf(Memory.values()), EFFECTIVE);
    optional(
        "storage.hnsw_index.indexing_algorithm", oneOf(HnswConfig.Algorithm.values()), EFFECTIVE);
    optional("storage.hnsw_index.indexing_effort", oneOf(HnswConfig.Effort.values()), EFFECTIVE);
    optional("storage.hnsw_global_config", new ConfigValueType.Tree(), LATER);
    for (var section : List.of("storage.optimizers.", "storage.optimizers_overwrite.")) {
      for (var size : List.of("max_segment_size", "memmap_threshold", "indexing_threshold")) {
        sameAs(section + size, section + size + "_kb");
      }
    }
    sameAs("storage.hnsw_index.full_scan_threshold", "storage.hnsw_index.full_scan_threshold_kb");

    optional(
        "storage.shard_transfer_method",
        new ConfigValueType.OneOf(words("stream_records", "snapshot", "wal_delta")),
        EFFECTIVE);
    add(
        "storage.collection.replication_factor",
        new ConfigValueType.IntegerRange(1, 1024),
        1L,
        EFFECTIVE);
    add(
        "storage.collection.write_consistency_factor",
        new ConfigValueType.IntegerRange(1, 1024),
        1L,
        EFFECTIVE);
    optional(
        "storage.collection.shard_number", new ConfigValueType.IntegerRange(1, 1024), EFFECTIVE);
    optional(
        "storage.collection.shard_number_per_node",
        new ConfigValueType.IntegerRange(1, 1024),
        EFFECTIVE);
    optional("storage.collection.vectors.on_disk", new ConfigValueType.Flag(), EFFECTIVE);
    optional("storage.collection.vectors.memory", oneOf(Memory.COLD, Memory.CACHED), EFFECTIVE);
    quantization(CollectionDefaultsReader.QUANTIZATION);
    strictMode("storage.collection.strict_mode.");
    optional("storage.max_collections", new ConfigValueType.IntegerRange(1, MAX), EFFECTIVE);
    add("storage.handle_collection_load_errors", new ConfigValueType.Flag(), true, LATER);
    add("storage.quotas.enabled", new ConfigValueType.Flag(), false, EFFECTIVE);
    optional(
        "storage.quotas.max_resident_memory_percent",
        new ConfigValueType.IntegerRange(1, 100),
        EFFECTIVE);
    optional(
        "storage.quotas.max_disk_usage_percent",
        new ConfigValueType.IntegerRange(1, 100),
        EFFECTIVE);
    optional(
        "storage.quotas.release_margin_percent",
        new ConfigValueType.IntegerRange(0, 100),
        EFFECTIVE);
    optional("storage.payload.memory", oneOf(Memory.COLD, Memory.CACHED), EFFECTIVE);
    optional("storage.mmap_advice", new ConfigValueType.Text(), LATER);
    optional("storage.low_memory_mode", new ConfigValueType.Text(), LATER);

    add("service.max_request_size_mb", new ConfigValueType.IntegerRange(1, 2047), 32L, EFFECTIVE);
    add("service.memory_budget_percent", new ConfigValueType.IntegerRange(10, 100), 80L, EFFECTIVE);
    optional("service.max_workers", new ConfigValueType.IntegerRange(0, 1024), LATER);
    add("service.host", new ConfigValueType.Text(), "0.0.0.0", EFFECTIVE);
    add("service.http_port", new ConfigValueType.IntegerRange(0, 65_535), 6333L, EFFECTIVE);
    put(
        "service.grpc_port",
        new ConfigValueType.IntegerRange(0, 65_535),
        6334L,
        true,
        false,
        EFFECTIVE);
    optional("service.metrics_port", new ConfigValueType.IntegerRange(0, 65_535), EFFECTIVE);
    optional("service.metrics_prefix", new ConfigValueType.MetricName(), EFFECTIVE);
    add("service.enable_cors", new ConfigValueType.Flag(), true, EFFECTIVE);
    add("service.enable_tls", new ConfigValueType.Flag(), false, EFFECTIVE);
    add("service.verify_https_client_certificate", new ConfigValueType.Flag(), false, EFFECTIVE);
    secret("service.api_key", EFFECTIVE);
    secret("service.alt_api_key", EFFECTIVE);
    secret("service.read_only_api_key", EFFECTIVE);
    add("service.jwt_rbac", new ConfigValueType.Flag(), false, EFFECTIVE);
    add("service.hide_jwt_dashboard", new ConfigValueType.Flag(), false, EFFECTIVE);
    add("service.enforce_internal_auth", new ConfigValueType.Flag(), true, EFFECTIVE);
    add("service.hardware_reporting", new ConfigValueType.Flag(), false, EFFECTIVE);
    add("service.slow_query_secs", new ConfigValueType.Decimal(0, 86_400), 1.2, EFFECTIVE);
    add("service.recall_cpu_percent", new ConfigValueType.Decimal(0, 100), 2.0, EFFECTIVE);
    add("service.enable_static_content", new ConfigValueType.Flag(), true, EFFECTIVE);
    optional("service.static_content_dir", new ConfigValueType.Text(), EFFECTIVE);
    add("service.enable_snapshot_url_recovery", new ConfigValueType.Flag(), true, EFFECTIVE);
    add(
        "service.http_keep_alive_timeout_sec",
        new ConfigValueType.IntegerRange(0, 86_400),
        120L,
        EFFECTIVE);
    optional(
        "service.http_client_request_timeout_sec",
        new ConfigValueType.IntegerRange(0, 86_400),
        LATER);
    optional(
        "service.http_client_disconnect_timeout_sec",
        new ConfigValueType.IntegerRange(0, 86_400),
        LATER);

    add("cluster.enabled", new ConfigValueType.Flag(), false, EFFECTIVE);
    optional("cluster.peer_id", new ConfigValueType.IntegerRange(1, (1L << 53) - 1), EFFECTIVE);
    optional("cluster.p2p.host", new ConfigValueType.Text(), EFFECTIVE);
    add("cluster.p2p.port", new ConfigValueType.IntegerRange(1, 65_535), 6335L, EFFECTIVE);
    add("cluster.p2p.enable_tls", new ConfigValueType.Flag(), false, EFFECTIVE);
    optional("cluster.p2p.connection_pool_size", new ConfigValueType.IntegerRange(1, 1024), LATER);
    add("cluster.p2p.control_port", new ConfigValueType.IntegerRange(0, 65_535), 0L, EFFECTIVE);
    add(
        "cluster.p2p.max_transfer_mb_per_sec",
        new ConfigValueType.IntegerRange(0, 1 << 20),
        0L,
        EFFECTIVE);
    optional("cluster.zone", new ConfigValueType.Text(), EFFECTIVE);
    add(
        "cluster.balance.auto",
        new ConfigValueType.OneOf(words("off", "plan", "on")),
        "plan",
        EFFECTIVE);
    add("cluster.balance.max_transfers", new ConfigValueType.IntegerRange(1, 1024), 2L, EFFECTIVE);
    add(
        "cluster.balance.max_shard_size_mb",
        new ConfigValueType.IntegerRange(0, 1L << 30),
        0L,
        EFFECTIVE);
    add("cluster.recovery.grace_s", new ConfigValueType.IntegerRange(0, 1L << 32), 600L, EFFECTIVE);
    add(
        "cluster.consensus.tick_period_ms",
        new ConfigValueType.IntegerRange(1, 60_000),
        100L,
        EFFECTIVE);
    add(
        "cluster.consensus.compact_wal_entries",
        new ConfigValueType.IntegerRange(0, MAX),
        128L,
        EFFECTIVE);
    add(
        "cluster.consensus.bootstrap_timeout_sec",
        new ConfigValueType.IntegerRange(1, 86_400),
        15L,
        EFFECTIVE);
    optional(
        "cluster.consensus.message_timeout_ticks", new ConfigValueType.IntegerRange(1, MAX), LATER);
    add(
        "cluster.consensus.max_message_queue_size",
        new ConfigValueType.IntegerRange(1, 1 << 20),
        100L,
        LATER);
    add(
        "cluster.consensus.silence_limit_ms",
        new ConfigValueType.IntegerRange(500, 60_000),
        1500L,
        EFFECTIVE);
    add("cluster.consensus.max_voters", new ConfigValueType.IntegerRange(3, 9), 5L, EFFECTIVE);
    add("cluster.grpc_timeout_ms", new ConfigValueType.IntegerRange(1, 86_400_000), 60_000L, LATER);
    add(
        "cluster.connection_timeout_ms",
        new ConfigValueType.IntegerRange(1, 86_400_000),
        2000L,
        EFFECTIVE);
    add("cluster.resharding_enabled", new ConfigValueType.Flag(), true, EFFECTIVE);
    optional("cluster.peer", new ConfigValueType.Tree(), LATER);

    optional("tls.cert", new ConfigValueType.Text(), EFFECTIVE);
    optional("tls.key", new ConfigValueType.Text(), EFFECTIVE);
    optional("tls.ca_cert", new ConfigValueType.Text(), EFFECTIVE);
    put(
        "tls.cert_ttl",
        new ConfigValueType.IntegerRange(1, 1L << 32),
        3600L,
        true,
        false,
        EFFECTIVE);
    add("audit.enabled", new ConfigValueType.Flag(), false, EFFECTIVE);
    add(
        "audit.output",
        new ConfigValueType.OneOf(words("file", "stdout", "stderr", "both")),
        "file",
        EFFECTIVE);
    add("audit.dir", new ConfigValueType.Text(), "./storage/audit", EFFECTIVE);
    add("audit.rotation", new ConfigValueType.OneOf(words("daily", "hourly")), "daily", EFFECTIVE);
    add("audit.max_log_files", new ConfigValueType.IntegerRange(0, 1 << 20), 7L, EFFECTIVE);
    add("audit.trust_forwarded_headers", new ConfigValueType.Flag(), false, EFFECTIVE);
    add("audit.log_api", new ConfigValueType.Flag(), true, EFFECTIVE);
    var seconds = new ConfigValueType.IntegerRange(1, 86_400);
    var batchSize = new ConfigValueType.IntegerRange(1, 65_536);
    var concurrency = new ConfigValueType.IntegerRange(1, 256);
    optional("inference.address", new ConfigValueType.Text(), EFFECTIVE);
    secret("inference.token", EFFECTIVE);
    add("inference.timeout", seconds, 600L, EFFECTIVE);
    add("inference.batch_size", batchSize, 32L, EFFECTIVE);
    add("inference.concurrency", concurrency, 4L, EFFECTIVE);
    add("inference.cache_mb", new ConfigValueType.IntegerRange(0, 65_536), 16L, EFFECTIVE);
    optional(ANY_PROVIDER + ".url", new ConfigValueType.Text(), EFFECTIVE);
    secret(ANY_PROVIDER + ".api_key", EFFECTIVE);
    optional(ANY_PROVIDER + ".embedding_models", new ConfigValueType.TextList(), EFFECTIVE);
    optional(ANY_PROVIDER + ".rerank_models", new ConfigValueType.TextList(), EFFECTIVE);
    optional(ANY_PROVIDER + ".format", oneOf(ProviderFormat.values()), EFFECTIVE);
    optional(ANY_PROVIDER + ".query_prefix", new ConfigValueType.Text(), EFFECTIVE);
    optional(ANY_PROVIDER + ".document_prefix", new ConfigValueType.Text(), EFFECTIVE);
    optional(ANY_PROVIDER + ".query_options", new ConfigValueType.Options(), EFFECTIVE);
    optional(ANY_PROVIDER + ".document_options", new ConfigValueType.Options(), EFFECTIVE);
    optional(ANY_PROVIDER + ".timeout", seconds, EFFECTIVE);
    optional(ANY_PROVIDER + ".batch_size", batchSize, EFFECTIVE);
    optional(ANY_PROVIDER + ".concurrency", concurrency, EFFECTIVE);
    optional("remotes.name.urls", new ConfigValueType.TextList(), EFFECTIVE);
    secret("remotes.name.api_key", EFFECTIVE);
    optional("gpu", new ConfigValueType.Tree(), LATER);
    optional("feature_flags", new ConfigValueType.Tree(), LATER);
  }

  private ConfigKeyRegistry() {}

  /** Looks up a key by its name or an alias. */
  static Optional<ConfigKey> find(String path) {
    if (NAMED.matcher(path).lookingAt()) {
      return Optional.ofNullable(KEYS.get(registered(path))).map(key -> key.at(path));
    }
    return Optional.ofNullable(KEYS.get(OTHER_NAMES.getOrDefault(path, path)));
  }

  private static String registered(String path) {
    return NAMED.matcher(path).replaceFirst("$1.name");
  }

  /**
   * Returns the free-form section that contains {@code path}, if any. A free-form section accepts
   * arbitrary keys.
   */
  static Optional<ConfigKey> enclosingFreeFormSection(String path) {
    for (var end = path.lastIndexOf('.'); end > 0; end = path.lastIndexOf('.', end - 1)) {
      var key = KEYS.get(path.substring(0, end));
      if (key != null && key.kind() instanceof ConfigValueType.Tree) {
        return Optional.of(key);
      }
    }
    return Optional.empty();
  }

  /** Returns true if the path is a prefix of known keys. */
  static boolean isSection(String path) {
    var prefix = registered(path) + '.';
    return KEYS.keySet().stream().anyMatch(key -> key.startsWith(prefix));
  }

  static Iterable<ConfigKey> all() {
    return KEYS.values();
  }

  /** Returns the most similar known key, if one is close enough to suggest. */
  static Optional<String> nearest(String path) {
    var named = NAMED.matcher(path);
    var nearest = KeySuggester.nearest(registered(path), KEYS.keySet());
    return named.lookingAt()
        ? nearest.map(key -> key.replace(named.group(1) + ".name", named.group()))
        : nearest;
  }

  /** Registers the keys of one section again under another section, without default values. */
  private static void overwrite(String section, String other) {
    for (var key : List.copyOf(KEYS.values())) {
      if (key.path().startsWith(section)) {
        optional(other + key.path().substring(section.length()), key.kind(), key.use());
      }
    }
  }

  private static void quantization(String section) {
    for (var kind : CollectionDefaultsReader.QUANTIZATIONS) {
      optional(section + kind + ".always_ram", new ConfigValueType.Flag(), EFFECTIVE);
      optional(section + kind + ".memory", oneOf(Memory.values()), EFFECTIVE);
    }
    optional(section + "scalar.type", new ConfigValueType.OneOf(words("int8")), EFFECTIVE);
    optional(section + "scalar.quantile", new ConfigValueType.Decimal(0.5, 1), EFFECTIVE);
    optional(
        section + "product.compression", oneOf(QuantizationConfig.Compression.values()), EFFECTIVE);
    optional(section + "binary.encoding", oneOf(QuantizationConfig.Encoding.values()), EFFECTIVE);
    optional(
        section + "binary.query_encoding",
        oneOf(QuantizationConfig.QueryEncoding.values()),
        EFFECTIVE);
    optional(section + "turbo.bits", oneOf(QuantizationConfig.Bits.values()), EFFECTIVE);
  }

  private static void strictMode(String section) {
    for (var flag :
        List.of(
            "enabled",
            "unindexed_filtering_retrieve",
            "unindexed_filtering_update",
            "search_allow_exact",
            "require_tenant_filter")) {
      optional(section + flag, new ConfigValueType.Flag(), EFFECTIVE);
    }
    for (var limit :
        List.of(
            "max_query_limit",
            "max_timeout",
            "max_points_count",
            "read_rate_limit",
            "write_rate_limit")) {
      optional(section + limit, new ConfigValueType.IntegerRange(1, MAX), EFFECTIVE);
    }
    for (var limit :
        List.of(
            "search_max_hnsw_ef",
            "upsert_max_batchsize",
            "search_max_batchsize",
            "max_collection_vector_size_bytes",
            "max_collection_payload_size_bytes",
            "filter_max_conditions",
            "condition_max_size",
            "max_payload_index_count")) {
      optional(section + limit, new ConfigValueType.IntegerRange(0, MAX), EFFECTIVE);
    }
    optional(
        section + "search_max_oversampling",
        new ConfigValueType.Decimal(0, Double.MAX_VALUE),
        EFFECTIVE);
    optional(
        section + "max_resident_memory_percent",
        new ConfigValueType.IntegerRange(1, 100),
        EFFECTIVE);
    // These two sections accept any key, because their keys are vector names, which differ between
    // collections.
    optional(section + "multivector_config", new ConfigValueType.Tree(), LATER);
    optional(section + "sparse_config", new ConfigValueType.Tree(), LATER);
  }

  private static void add(String path, ConfigValueType kind, Object builtIn, Support use) {
    put(path, kind, builtIn, false, false, use);
  }

  private static void optional(String path, ConfigValueType kind, Support use) {
    put(path, kind, null, true, false, use);
  }

  private static void secret(String path, Support use) {
    put(path, new ConfigValueType.Text(), null, true, true, use);
  }

  private static void put(
      String path,
      ConfigValueType kind,
      @Nullable Object builtIn,
      boolean nullable,
      boolean secret,
      Support use) {
    KEYS.put(path, new ConfigKey(path, kind, builtIn, nullable, secret, use));
  }

  private static void sameAs(String otherName, String path) {
    OTHER_NAMES.put(otherName, path);
  }

  private static Set<String> words(String... words) {
    return new LinkedHashSet<>(List.of(words));
  }

  private static ConfigValueType oneOf(Enum<?>... constants) {
    return new ConfigValueType.OneOf(
        words(
            Arrays.stream(constants)
                .map(one -> one.name().toLowerCase(Locale.ROOT))
                .toArray(String[]::new)));
  }
}
