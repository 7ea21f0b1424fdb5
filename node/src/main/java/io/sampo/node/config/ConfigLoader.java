package io.sampo.node.config;

import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator.Format;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.placement.balance.BalanceSettings;
import io.sampo.node.config.StorageSettings.Fsync;
import io.sampo.node.network.OutboundSettings;
import io.sampo.node.network.ProxyVariables;
import io.sampo.transfer.model.TransferMethod;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.slf4j.event.Level;

/**
 * Loads the configuration in Qdrant's order, where later sources win: defaults, {@code
 * config/config.yaml}, {@code config/$RUN_MODE.yaml}, {@code config/local.yaml}, the file of {@code
 * --config-path}, environment {@code QDRANT__…}, environment {@code SAMPO__…}.
 */
public final class ConfigLoader {
  private ConfigLoader() {}

  /**
   * Loads and validates all sources.
   *
   * @param workingFolder the base of {@code config/} and of relative paths
   * @param extra the file of {@code --config-path}
   */
  public static ConfigLoadResult load(
      Path workingFolder, Map<String, String> environment, Optional<String> extra) {
    var layers = new ArrayList<ConfigLayer>();
    var notes = new ArrayList<String>();
    var errors = new ArrayList<String>();
    var runMode = environment.getOrDefault("RUN_MODE", "development");
    for (var name : List.of("config", runMode, "local")) {
      YamlFile.find(workingFolder.resolve("config").resolve(name))
          .ifPresentOrElse(
              file -> layers.add(YamlFile.read(file, workingFolder.relativize(file).toString())),
              () -> notes.add("Config file not found: config/" + name));
    }
    extra.ifPresent(
        path ->
            YamlFile.find(workingFolder.resolve(path))
                .ifPresentOrElse(
                    file -> layers.add(YamlFile.read(file, path)),
                    () -> errors.add("Config file via --config-path is not found: " + path)));
    layers.add(EnvVarConfigReader.read(environment, "QDRANT__"));
    layers.add(EnvVarConfigReader.read(environment, "SAMPO__"));

    var merged = MergedConfig.of(layers);
    if (!merged.faults().isEmpty()) {
      return new ConfigLoadResult.Invalid(merged.faults());
    }
    var faults = new ArrayList<>(TlsConfig.faults(merged, workingFolder));
    var bucket = new S3Config(merged, environment);
    faults.addAll(bucket.faults());
    faults.addAll(ApiKeyConfig.faults(merged));
    faults.addAll(TracingConfig.faults(merged));
    faults.addAll(InferenceConfig.faults(merged));
    faults.addAll(RemotesConfig.faults(merged));
    faults.addAll(CollectionDefaultsReader.faults(merged));
    if (!faults.isEmpty()) {
      return new ConfigLoadResult.Invalid(faults);
    }
    if (!merged.withoutEffect().isEmpty()) {
      notes.add(
          "These settings have no effect in this version yet: "
              + String.join(", ", merged.withoutEffect()));
    }
    var otel = new OtelVariables(environment);
    var tracing = TracingConfig.of(merged, otel);
    var warnings = new ArrayList<>(warnings(merged));
    warnings.addAll(otel.warnings());
    return new ConfigLoadResult.Valid(
        new NodeSettings(
            log(merged, workingFolder),
            storage(merged, workingFolder, bucket),
            service(merged, workingFolder),
            cluster(merged, workingFolder),
            InferenceConfig.of(merged),
            RemotesConfig.of(merged),
            tracing,
            new OutboundSettings(
                ProxyVariables.of(environment),
                TlsConfig.ofOutbound(merged, workingFolder, environment))),
        notes,
        warnings,
        errors);
  }

  private static ClusterSettings cluster(MergedConfig from, Path workingFolder) {
    var peerId = from.wholeOrNull("cluster.peer_id");
    return new ClusterSettings(
        from.flag("cluster.enabled"),
        peerId == null ? OptionalLong.empty() : OptionalLong.of(peerId),
        from.optionalText("cluster.p2p.host").orElse(from.text("service.host")),
        (int) from.whole("cluster.p2p.port"),
        (int) from.whole("cluster.p2p.control_port"),
        from.whole("cluster.p2p.max_transfer_mb_per_sec") << 20,
        new BalanceSettings(
            BalanceMode.of(from.text("cluster.balance.auto")).orElseThrow(),
            Duration.ofSeconds(from.whole("cluster.recovery.grace_s")),
            (int) from.whole("cluster.balance.max_transfers"),
            from.optionalText("cluster.zone").orElse(""),
            from.whole("cluster.balance.max_shard_size_mb") << 20),
        TlsConfig.ofPeers(from, workingFolder),
        ApiKeyConfig.ofPeers(from),
        from.flag("service.enforce_internal_auth"),
        Duration.ofMillis(from.whole("cluster.consensus.tick_period_ms")),
        from.whole("cluster.consensus.compact_wal_entries"),
        Duration.ofSeconds(from.whole("cluster.consensus.bootstrap_timeout_sec")),
        (int) from.whole("cluster.consensus.max_message_queue_size"),
        Duration.ofMillis(from.whole("cluster.consensus.silence_limit_ms")),
        (int) from.whole("cluster.consensus.max_voters"),
        Duration.ofMillis(from.whole("cluster.grpc_timeout_ms")),
        Duration.ofMillis(from.whole("cluster.connection_timeout_ms")),
        from.flag("cluster.resharding_enabled"));
  }

  private static ServiceSettings service(MergedConfig from, Path workingFolder) {
    var grpcPort = from.intOrNull("service.grpc_port");
    var metricsPort = from.intOrNull("service.metrics_port");
    return new ServiceSettings(
        from.text("service.host"),
        (int) from.whole("service.http_port"),
        grpcPort == null ? OptionalInt.empty() : OptionalInt.of(grpcPort),
        metricsPort == null ? OptionalInt.empty() : OptionalInt.of(metricsPort),
        from.optionalText("service.metrics_prefix").orElse(""),
        from.whole("service.max_request_size_mb") << 20,
        (int) from.whole("service.memory_budget_percent"),
        from.flag("service.enable_cors"),
        from.flag("service.enable_snapshot_url_recovery"),
        Duration.ofMillis((long) (from.decimal("service.slow_query_secs") * 1000)),
        from.decimal("service.recall_cpu_percent") / 100,
        ApiKeyConfig.of(from),
        TlsConfig.ofClients(from, workingFolder),
        audit(from, workingFolder),
        from.flag("service.hardware_reporting"),
        new ServiceSettings.Dashboard(
            from.flag("service.enable_static_content"),
            from.optionalText("service.static_content_dir").map(workingFolder::resolve),
            from.flag("service.hide_jwt_dashboard")),
        Duration.ofSeconds(from.whole("service.http_keep_alive_timeout_sec")));
  }

  private static Optional<ServiceSettings.Audit> audit(MergedConfig from, Path workingFolder) {
    return from.flag("audit.enabled")
        ? Optional.of(
            new ServiceSettings.Audit(
                workingFolder.resolve(from.text("audit.dir")).normalize(),
                from.text("audit.rotation").equals("hourly"),
                (int) from.whole("audit.max_log_files"),
                from.flag("audit.trust_forwarded_headers"),
                from.flag("audit.log_api"),
                ServiceSettings.AuditOutput.valueOf(
                    from.text("audit.output").toUpperCase(Locale.ROOT))))
        : Optional.empty();
  }

  /** Returns warnings about unknown keys and unprotected peer ports. */
  private static List<String> warnings(MergedConfig from) {
    var warnings = new ArrayList<>(from.unknown());
    if (ApiKeyConfig.of(from).areRequired()
        && from.flag("cluster.enabled")
        && !from.flag("cluster.p2p.enable_tls")
        && (ApiKeyConfig.ofPeers(from).isEmpty() || !from.flag("service.enforce_internal_auth"))) {
      warnings.add(
          "The ports between peers accept any connection. To protect them, set service.api_key and"
              + " service.enforce_internal_auth, or cluster.p2p.enable_tls");
    }
    return warnings;
  }

  private static StorageSettings storage(MergedConfig from, Path workingFolder, S3Config bucket) {
    var limit = from.wholeOrNull("storage.performance.update_rate_limit");
    return new StorageSettings(
        workingFolder.resolve(from.text("storage.storage_path")).normalize(),
        workingFolder.resolve(from.text("storage.snapshots_path")).normalize(),
        bucket.settings(),
        from.text("storage.snapshots_config.snapshots_storage").equals("links"),
        Duration.ofSeconds(from.whole("storage.snapshots_config.archive_interval_sec")),
        Fsync.valueOf(from.text("storage.wal.fsync").toUpperCase(Locale.ROOT)),
        from.whole("storage.wal.history_mb") << 20,
        from.whole("storage.wal.changes_mb") << 20,
        from.whole("storage.scrub_mb_per_sec") << 20,
        Duration.ofSeconds(from.whole("storage.residency.idle_sec")),
        (int) from.whole("storage.residency.max_open_replicas"),
        from.flag("storage.warm_up"),
        Objects.requireNonNullElse(from.wholeOrNull("storage.max_collections"), Long.MAX_VALUE),
        Duration.ofSeconds(from.whole("storage.performance.search_timeout_sec")),
        (int) from.whole("storage.performance.max_search_threads"),
        (int) from.whole("storage.performance.optimizer_cpu_budget"),
        from.text("storage.node_type").equals("Listener"),
        from.optionalText("storage.recovery_mode").filter(text -> !text.isBlank()),
        limit == null ? OptionalInt.empty() : OptionalInt.of(limit.intValue()),
        new QuotaConfig(
            from.flag("storage.quotas.enabled"),
            from.intOrNull("storage.quotas.max_resident_memory_percent"),
            from.intOrNull("storage.quotas.max_disk_usage_percent"),
            from.intOrNull("storage.quotas.release_margin_percent")),
        new ShardTransferSettings(
            from.intOrNull("storage.performance.incoming_shard_transfers_limit"),
            from.intOrNull("storage.performance.outgoing_shard_transfers_limit"),
            from.wordOrNull("storage.shard_transfer_method", TransferMethod.class)),
        CollectionDefaultsReader.optimizers(from, "storage.optimizers_overwrite."),
        CollectionDefaultsReader.defaults(from));
  }

  private static LogSettings log(MergedConfig from, Path workingFolder) {
    var level = level(from.optionalText("logger.log_level").orElse(from.text("log_level")));
    var disk =
        new LogSettings.Disk(
            from.flag("logger.on_disk.enabled"),
            workingFolder
                .resolve(
                    from.optionalText("logger.on_disk.log_file")
                        .orElse(from.text("storage.storage_path") + "/sampo.log"))
                .normalize(),
            from.optionalText("logger.on_disk.log_level").map(ConfigLoader::level).orElse(level),
            format(from.text("logger.on_disk.format")));
    return new LogSettings(level, format(from.text("logger.format")), disk);
  }

  private static Format format(String word) {
    return Format.valueOf(word.toUpperCase(Locale.ROOT));
  }

  private static Optional<Level> level(String word) {
    return word.equals("OFF") ? Optional.empty() : Optional.of(Level.valueOf(word));
  }
}
