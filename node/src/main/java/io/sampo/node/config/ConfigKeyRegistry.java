package io.sampo.node.config;

import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.inference.ProviderFormat;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigKey.Support;
import io.sampo.runtime.settings.ConfigSyntax;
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
    add("log_level", new ConfigSyntax.LogLevel(), "INFO", EFFECTIVE);
    add("logger.format", new ConfigSyntax.OneOf(FORMATS), "text", EFFECTIVE);
    optional("logger.log_level", new ConfigSyntax.LogLevel(), EFFECTIVE);
    optional("logger.span_events", new ConfigSyntax.Tree(), LATER);
    optional("logger.color", new ConfigSyntax.Text(), LATER);
    add("logger.on_disk.enabled", new ConfigSyntax.Flag(), false, EFFECTIVE);
    optional("logger.on_disk.log_file", new ConfigSyntax.Text(), EFFECTIVE);
    optional("logger.on_disk.log_level", new ConfigSyntax.LogLevel(), EFFECTIVE);
    add("logger.on_disk.format", new ConfigSyntax.OneOf(FORMATS), "text", EFFECTIVE);
    optional("logger.on_disk.span_events", new ConfigSyntax.Tree(), LATER);
    optional("logger.on_disk.buffer_size_bytes", new ConfigSyntax.IntegerRange(1, MAX), LATER);
    optional("tracing.endpoint", new ConfigSyntax.Text(), EFFECTIVE);
    secret("tracing.headers", EFFECTIVE);
    optional("tracing.sample_ratio", new ConfigSyntax.Decimal(0, 1), EFFECTIVE);
    optional("tracing.service_name", new ConfigSyntax.Text(), EFFECTIVE);
    add("telemetry_disabled", new ConfigSyntax.Flag(), false, LATER);
    optional("debugger", new ConfigSyntax.Tree(), LATER);

    add("storage.storage_path", new ConfigSyntax.Text(), "./storage", EFFECTIVE);
    add("storage.snapshots_path", new ConfigSyntax.Text(), "./snapshots", EFFECTIVE);
    optional("storage.temp_path", new ConfigSyntax.Text(), LATER);
    add(
        "storage.snapshots_config.snapshots_storage",
        new ConfigSyntax.OneOf(words("local", "links", "s3")),
        "local",
        EFFECTIVE);
    add(
        "storage.snapshots_config.archive_interval_sec",
        new ConfigSyntax.IntegerRange(1, 3600),
        SnapshotSettings.DEFAULT_ARCHIVE_INTERVAL.toSeconds(),
        EFFECTIVE);
    optional("storage.snapshots_config.s3_config.bucket", new ConfigSyntax.Text(), EFFECTIVE);
    optional("storage.snapshots_config.s3_config.prefix", new ConfigSyntax.Text(), EFFECTIVE);
    optional("storage.snapshots_config.s3_config.region", new ConfigSyntax.Text(), EFFECTIVE);
    secret("storage.snapshots_config.s3_config.access_key", EFFECTIVE);
    secret("storage.snapshots_config.s3_config.secret_key", EFFECTIVE);
    optional("storage.snapshots_config.s3_config.endpoint_url", new ConfigSyntax.Text(), EFFECTIVE);
    add("storage.on_disk_payload", new ConfigSyntax.Flag(), true, EFFECTIVE);
    optional("storage.update_concurrency", new ConfigSyntax.IntegerRange(1, MAX), LATER);
    optional("storage.update_queue_size", new ConfigSyntax.IntegerRange(1, MAX), LATER);
    add("storage.wal.wal_capacity_mb", new ConfigSyntax.IntegerRange(1, 4096), 32L, EFFECTIVE);
    add("storage.wal.wal_segments_ahead", new ConfigSyntax.IntegerRange(0, 1024), 0L, EFFECTIVE);
    add("storage.wal.wal_retain_closed", new ConfigSyntax.IntegerRange(1, 1024), 1L, EFFECTIVE);
    add(
        "storage.wal.fsync",
        new ConfigSyntax.OneOf(words("always", "interval", "never")),
        "always",
        EFFECTIVE);
    add("storage.warm_up", new ConfigSyntax.Flag(), true, EFFECTIVE);
    add(
        "storage.scrub_mb_per_sec",
        new ConfigSyntax.IntegerRange(0, 1 << 20),
        Scrubber.DEFAULT_BYTES_PER_SECOND >> 20,
        EFFECTIVE);
    add(
        "storage.residency.idle_sec",
        new ConfigSyntax.IntegerRange(0, Integer.MAX_VALUE),
        ResidencySettings.DEFAULT_IDLE.toSeconds(),
        EFFECTIVE);
    add(
        "storage.residency.max_open_replicas",
        new ConfigSyntax.IntegerRange(0, Integer.MAX_VALUE),
        0L,
        EFFECTIVE);
    add("storage.wal.changes_mb", new ConfigSyntax.IntegerRange(0, 1 << 24), 4096L, EFFECTIVE);
    add("storage.wal.history_mb", new ConfigSyntax.IntegerRange(0, 1 << 20), 256L, EFFECTIVE);
    add(
        "storage.node_type",
        new ConfigSyntax.OneOf(words("Normal", "Listener")),
        "Normal",
        EFFECTIVE);
    optional("storage.recovery_mode", new ConfigSyntax.Text(), EFFECTIVE);
    add(
        "storage.performance.max_search_threads",
        new ConfigSyntax.IntegerRange(0, 1024),
        0L,
        EFFECTIVE);
    add(
        "storage.performance.optimizer_cpu_budget",
        new ConfigSyntax.IntegerRange(-1024, 1024),
        0L,
        EFFECTIVE);
    add(
        "storage.performance.max_optimization_threads",
        new ConfigSyntax.IntegerRange(0, 1024),
        0L,
        LATER);
    add(
        "storage.performance.search_timeout_sec",
        new ConfigSyntax.IntegerRange(1, 86_400),
        60L,
        EFFECTIVE);
    optional(
        "storage.performance.update_rate_limit",
        new ConfigSyntax.IntegerRange(1, Integer.MAX_VALUE),
        EFFECTIVE);
    put(
        "storage.performance.incoming_shard_transfers_limit",
        new ConfigSyntax.IntegerRange(0, 1024),
        1L,
        true,
        false,
        EFFECTIVE);
    put(
        "storage.performance.outgoing_shard_transfers_limit",
        new ConfigSyntax.IntegerRange(0, 1024),
        1L,
        true,
        false,
        EFFECTIVE);
    add("storage.performance.async_scorer", new ConfigSyntax.Flag(), false, LATER);
    optional("storage.performance.load_concurrency", new ConfigSyntax.Tree(), LATER);

    add("storage.optimizers.deleted_threshold", new ConfigSyntax.Decimal(0, 1), 0.2, EFFECTIVE);
    add(
        "storage.optimizers.vacuum_min_vector_number",
        new ConfigSyntax.IntegerRange(100, MAX),
        1000L,
        EFFECTIVE);
    add(
        "storage.optimizers.default_segment_number",
        new ConfigSyntax.IntegerRange(0, 1024),
        0L,
        EFFECTIVE);
    optional(
        "storage.optimizers.max_segment_size_kb", new ConfigSyntax.IntegerRange(1, MAX), EFFECTIVE);
    optional(
        "storage.optimizers.memmap_threshold_kb", new ConfigSyntax.IntegerRange(0, MAX), EFFECTIVE);
    add(
        "storage.optimizers.indexing_threshold_kb",
        new ConfigSyntax.IntegerRange(0, MAX),
        10_000L,
        EFFECTIVE);
    add(
        "storage.optimizers.flush_interval_sec",
        new ConfigSyntax.IntegerRange(1, 86_400),
        5L,
        EFFECTIVE);
    optional(
        "storage.optimizers.max_optimization_threads",
        new ConfigSyntax.IntegerRange(0, 1024),
        EFFECTIVE);
    optional("storage.optimizers.prevent_unoptimized", new ConfigSyntax.Flag(), EFFECTIVE);
    overwrite("storage.optimizers.", "storage.optimizers_overwrite.");
    add("storage.hnsw_index.m", new ConfigSyntax.IntegerRange(0, 10_000), 16L, EFFECTIVE);
    add(
        "storage.hnsw_index.ef_construct",
        new ConfigSyntax.IntegerRange(4, 1_000_000),
        100L,
        EFFECTIVE);
    add(
        "storage.hnsw_index.full_scan_threshold_kb",
        new ConfigSyntax.IntegerRange(10, MAX),
        10_000L,
        EFFECTIVE);
    add(
        "storage.hnsw_index.max_indexing_threads",
        new ConfigSyntax.IntegerRange(0, 1024),
        0L,
        EFFECTIVE);
    add("storage.hnsw_index.on_disk", new ConfigSyntax.Flag(), false, EFFECTIVE);
    optional("storage.hnsw_index.payload_m", new ConfigSyntax.IntegerRange(0, 10_000), EFFECTIVE);
    optional("storage.hnsw_index.inline_storage", new ConfigSyntax.Flag(), EFFECTIVE);
    optional("storage.hnsw_index.memory", oneOf(Memory.values()), EFFECTIVE);
    optional(
        "storage.hnsw_index.indexing_algorithm", oneOf(HnswConfig.Algorithm.values()), EFFECTIVE);
    optional("storage.hnsw_index.indexing_effort", oneOf(HnswConfig.Effort.values()), EFFECTIVE);
    optional("storage.hnsw_global_config", new ConfigSyntax.Tree(), LATER);
    for (var section : List.of("storage.optimizers.", "storage.optimizers_overwrite.")) {
      for (var size : List.of("max_segment_size", "memmap_threshold", "indexing_threshold")) {
        sameAs(section + size, section + size + "_kb");
      }
    }
    sameAs("storage.hnsw_index.full_scan_threshold", "storage.hnsw_index.full_scan_threshold_kb");

    optional(
        "storage.shard_transfer_method",
        new ConfigSyntax.OneOf(words("stream_records", "snapshot", "wal_delta")),
        EFFECTIVE);
    add(
        "storage.collection.replication_factor",
        new ConfigSyntax.IntegerRange(1, 1024),
        1L,
        EFFECTIVE);
    add(
        "storage.collection.write_consistency_factor",
        new ConfigSyntax.IntegerRange(1, 1024),
        1L,
        EFFECTIVE);
    optional("storage.collection.shard_number", new ConfigSyntax.IntegerRange(1, 1024), EFFECTIVE);
    optional(
        "storage.collection.shard_number_per_node",
        new ConfigSyntax.IntegerRange(1, 1024),
        EFFECTIVE);
    optional("storage.collection.vectors.on_disk", new ConfigSyntax.Flag(), EFFECTIVE);
    optional("storage.collection.vectors.memory", oneOf(Memory.COLD, Memory.CACHED), EFFECTIVE);
    quantization(CollectionDefaultsReader.QUANTIZATION);
    strictMode("storage.collection.strict_mode.");
    optional("storage.max_collections", new ConfigSyntax.IntegerRange(1, MAX), EFFECTIVE);
    add("storage.handle_collection_load_errors", new ConfigSyntax.Flag(), true, LATER);
    add("storage.quotas.enabled", new ConfigSyntax.Flag(), false, EFFECTIVE);
    optional(
        "storage.quotas.max_resident_memory_percent",
        new ConfigSyntax.IntegerRange(1, 100),
        EFFECTIVE);
    optional(
        "storage.quotas.max_disk_usage_percent", new ConfigSyntax.IntegerRange(1, 100), EFFECTIVE);
    optional(
        "storage.quotas.release_margin_percent", new ConfigSyntax.IntegerRange(0, 100), EFFECTIVE);
    optional("storage.payload.memory", oneOf(Memory.COLD, Memory.CACHED), EFFECTIVE);
    optional("storage.mmap_advice", new ConfigSyntax.Text(), LATER);
    optional("storage.low_memory_mode", new ConfigSyntax.Text(), LATER);

    add("service.max_request_size_mb", new ConfigSyntax.IntegerRange(1, 2047), 32L, EFFECTIVE);
    add("service.memory_budget_percent", new ConfigSyntax.IntegerRange(10, 100), 80L, EFFECTIVE);
    optional("service.max_workers", new ConfigSyntax.IntegerRange(0, 1024), LATER);
    add("service.host", new ConfigSyntax.Text(), "0.0.0.0", EFFECTIVE);
    add("service.http_port", new ConfigSyntax.IntegerRange(0, 65_535), 6333L, EFFECTIVE);
    put(
        "service.grpc_port",
        new ConfigSyntax.IntegerRange(0, 65_535),
        6334L,
        true,
        false,
        EFFECTIVE);
    optional("service.metrics_port", new ConfigSyntax.IntegerRange(0, 65_535), EFFECTIVE);
    optional("service.metrics_prefix", new ConfigSyntax.MetricName(), EFFECTIVE);
    add("service.enable_cors", new ConfigSyntax.Flag(), true, EFFECTIVE);
    add("service.enable_tls", new ConfigSyntax.Flag(), false, EFFECTIVE);
    add("service.verify_https_client_certificate", new ConfigSyntax.Flag(), false, EFFECTIVE);
    secret("service.api_key", EFFECTIVE);
    secret("service.alt_api_key", EFFECTIVE);
    secret("service.read_only_api_key", EFFECTIVE);
    add("service.jwt_rbac", new ConfigSyntax.Flag(), false, EFFECTIVE);
    add("service.hide_jwt_dashboard", new ConfigSyntax.Flag(), false, EFFECTIVE);
    add("service.enforce_internal_auth", new ConfigSyntax.Flag(), true, EFFECTIVE);
    add("service.hardware_reporting", new ConfigSyntax.Flag(), false, EFFECTIVE);
    add("service.slow_query_secs", new ConfigSyntax.Decimal(0, 86_400), 1.2, EFFECTIVE);
    add("service.recall_cpu_percent", new ConfigSyntax.Decimal(0, 100), 2.0, EFFECTIVE);
    add("service.enable_static_content", new ConfigSyntax.Flag(), true, EFFECTIVE);
    optional("service.static_content_dir", new ConfigSyntax.Text(), EFFECTIVE);
    add("service.enable_snapshot_url_recovery", new ConfigSyntax.Flag(), true, EFFECTIVE);
    add(
        "service.http_keep_alive_timeout_sec",
        new ConfigSyntax.IntegerRange(0, 86_400),
        120L,
        EFFECTIVE);
    optional(
        "service.http_client_request_timeout_sec", new ConfigSyntax.IntegerRange(0, 86_400), LATER);
    optional(
        "service.http_client_disconnect_timeout_sec",
        new ConfigSyntax.IntegerRange(0, 86_400),
        LATER);

    add("cluster.enabled", new ConfigSyntax.Flag(), false, EFFECTIVE);
    optional("cluster.peer_id", new ConfigSyntax.IntegerRange(1, (1L << 53) - 1), EFFECTIVE);
    optional("cluster.p2p.host", new ConfigSyntax.Text(), EFFECTIVE);
    add("cluster.p2p.port", new ConfigSyntax.IntegerRange(1, 65_535), 6335L, EFFECTIVE);
    add("cluster.p2p.enable_tls", new ConfigSyntax.Flag(), false, EFFECTIVE);
    optional("cluster.p2p.connection_pool_size", new ConfigSyntax.IntegerRange(1, 1024), LATER);
    add("cluster.p2p.control_port", new ConfigSyntax.IntegerRange(0, 65_535), 0L, EFFECTIVE);
    add(
        "cluster.p2p.max_transfer_mb_per_sec",
        new ConfigSyntax.IntegerRange(0, 1 << 20),
        0L,
        EFFECTIVE);
    optional("cluster.zone", new ConfigSyntax.Text(), EFFECTIVE);
    add(
        "cluster.balance.auto",
        new ConfigSyntax.OneOf(words("off", "plan", "on")),
        "plan",
        EFFECTIVE);
    add("cluster.balance.max_transfers", new ConfigSyntax.IntegerRange(1, 1024), 2L, EFFECTIVE);
    add(
        "cluster.balance.max_shard_size_mb",
        new ConfigSyntax.IntegerRange(0, 1L << 30),
        0L,
        EFFECTIVE);
    add("cluster.recovery.grace_s", new ConfigSyntax.IntegerRange(0, 1L << 32), 600L, EFFECTIVE);
    add(
        "cluster.consensus.tick_period_ms",
        new ConfigSyntax.IntegerRange(1, 60_000),
        100L,
        EFFECTIVE);
    add(
        "cluster.consensus.compact_wal_entries",
        new ConfigSyntax.IntegerRange(0, MAX),
        128L,
        EFFECTIVE);
    add(
        "cluster.consensus.bootstrap_timeout_sec",
        new ConfigSyntax.IntegerRange(1, 86_400),
        15L,
        EFFECTIVE);
    optional(
        "cluster.consensus.message_timeout_ticks", new ConfigSyntax.IntegerRange(1, MAX), LATER);
    add(
        "cluster.consensus.max_message_queue_size",
        new ConfigSyntax.IntegerRange(1, 1 << 20),
        100L,
        LATER);
    add(
        "cluster.consensus.silence_limit_ms",
        new ConfigSyntax.IntegerRange(500, 60_000),
        1500L,
        EFFECTIVE);
    add("cluster.consensus.max_voters", new ConfigSyntax.IntegerRange(3, 9), 5L, EFFECTIVE);
    add("cluster.grpc_timeout_ms", new ConfigSyntax.IntegerRange(1, 86_400_000), 60_000L, LATER);
    add(
        "cluster.connection_timeout_ms",
        new ConfigSyntax.IntegerRange(1, 86_400_000),
        2000L,
        EFFECTIVE);
    add("cluster.resharding_enabled", new ConfigSyntax.Flag(), true, EFFECTIVE);
    optional("cluster.peer", new ConfigSyntax.Tree(), LATER);

    optional("tls.cert", new ConfigSyntax.Text(), EFFECTIVE);
    optional("tls.key", new ConfigSyntax.Text(), EFFECTIVE);
    optional("tls.ca_cert", new ConfigSyntax.Text(), EFFECTIVE);
    put("tls.cert_ttl", new ConfigSyntax.IntegerRange(1, 1L << 32), 3600L, true, false, EFFECTIVE);
    add("audit.enabled", new ConfigSyntax.Flag(), false, EFFECTIVE);
    add(
        "audit.output",
        new ConfigSyntax.OneOf(words("file", "stdout", "stderr", "both")),
        "file",
        EFFECTIVE);
    add("audit.dir", new ConfigSyntax.Text(), "./storage/audit", EFFECTIVE);
    add("audit.rotation", new ConfigSyntax.OneOf(words("daily", "hourly")), "daily", EFFECTIVE);
    add("audit.max_log_files", new ConfigSyntax.IntegerRange(0, 1 << 20), 7L, EFFECTIVE);
    add("audit.trust_forwarded_headers", new ConfigSyntax.Flag(), false, EFFECTIVE);
    add("audit.log_api", new ConfigSyntax.Flag(), true, EFFECTIVE);
    var seconds = new ConfigSyntax.IntegerRange(1, 86_400);
    var batchSize = new ConfigSyntax.IntegerRange(1, 65_536);
    var concurrency = new ConfigSyntax.IntegerRange(1, 256);
    optional("inference.address", new ConfigSyntax.Text(), EFFECTIVE);
    secret("inference.token", EFFECTIVE);
    add("inference.timeout", seconds, 600L, EFFECTIVE);
    add("inference.batch_size", batchSize, 32L, EFFECTIVE);
    add("inference.concurrency", concurrency, 4L, EFFECTIVE);
    add("inference.cache_mb", new ConfigSyntax.IntegerRange(0, 65_536), 16L, EFFECTIVE);
    optional(ANY_PROVIDER + ".url", new ConfigSyntax.Text(), EFFECTIVE);
    secret(ANY_PROVIDER + ".api_key", EFFECTIVE);
    optional(ANY_PROVIDER + ".embedding_models", new ConfigSyntax.TextList(), EFFECTIVE);
    optional(ANY_PROVIDER + ".rerank_models", new ConfigSyntax.TextList(), EFFECTIVE);
    optional(ANY_PROVIDER + ".format", oneOf(ProviderFormat.values()), EFFECTIVE);
    optional(ANY_PROVIDER + ".query_prefix", new ConfigSyntax.Text(), EFFECTIVE);
    optional(ANY_PROVIDER + ".document_prefix", new ConfigSyntax.Text(), EFFECTIVE);
    optional(ANY_PROVIDER + ".query_options", new ConfigSyntax.Options(), EFFECTIVE);
    optional(ANY_PROVIDER + ".document_options", new ConfigSyntax.Options(), EFFECTIVE);
    optional(ANY_PROVIDER + ".timeout", seconds, EFFECTIVE);
    optional(ANY_PROVIDER + ".batch_size", batchSize, EFFECTIVE);
    optional(ANY_PROVIDER + ".concurrency", concurrency, EFFECTIVE);
    optional("remotes.name.urls", new ConfigSyntax.TextList(), EFFECTIVE);
    secret("remotes.name.api_key", EFFECTIVE);
    optional("gpu", new ConfigSyntax.Tree(), LATER);
    optional("feature_flags", new ConfigSyntax.Tree(), LATER);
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
      if (key != null && key.kind() instanceof ConfigSyntax.Tree) {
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
      optional(section + kind + ".always_ram", new ConfigSyntax.Flag(), EFFECTIVE);
      optional(section + kind + ".memory", oneOf(Memory.values()), EFFECTIVE);
    }
    optional(section + "scalar.type", new ConfigSyntax.OneOf(words("int8")), EFFECTIVE);
    optional(section + "scalar.quantile", new ConfigSyntax.Decimal(0.5, 1), EFFECTIVE);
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
      optional(section + flag, new ConfigSyntax.Flag(), EFFECTIVE);
    }
    for (var limit :
        List.of(
            "max_query_limit",
            "max_timeout",
            "max_points_count",
            "read_rate_limit",
            "write_rate_limit")) {
      optional(section + limit, new ConfigSyntax.IntegerRange(1, MAX), EFFECTIVE);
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
      optional(section + limit, new ConfigSyntax.IntegerRange(0, MAX), EFFECTIVE);
    }
    optional(
        section + "search_max_oversampling",
        new ConfigSyntax.Decimal(0, Double.MAX_VALUE),
        EFFECTIVE);
    optional(
        section + "max_resident_memory_percent", new ConfigSyntax.IntegerRange(1, 100), EFFECTIVE);
    // These two sections accept any key, because their keys are vector names, which differ between
    // collections.
    optional(section + "multivector_config", new ConfigSyntax.Tree(), LATER);
    optional(section + "sparse_config", new ConfigSyntax.Tree(), LATER);
  }

  private static void add(String path, ConfigSyntax kind, Object builtIn, Support use) {
    put(path, kind, builtIn, false, false, use);
  }

  private static void optional(String path, ConfigSyntax kind, Support use) {
    put(path, kind, null, true, false, use);
  }

  private static void secret(String path, Support use) {
    put(path, new ConfigSyntax.Text(), null, true, true, use);
  }

  private static void put(
      String path,
      ConfigSyntax kind,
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

  private static ConfigSyntax oneOf(Enum<?>... constants) {
    return new ConfigSyntax.OneOf(
        words(
            Arrays.stream(constants)
                .map(one -> one.name().toLowerCase(Locale.ROOT))
                .toArray(String[]::new)));
  }
}
