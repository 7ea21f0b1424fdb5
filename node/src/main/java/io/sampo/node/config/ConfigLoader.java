package io.sampo.node.config;

import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.io.SourceCheckout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Loads the configuration in Qdrant's order, where later sources win: defaults, environment {@code
 * SAMPO_DEFAULT__…}, {@code config/config.yaml}, {@code config/$RUN_MODE.yaml}, {@code
 * config/local.yaml}, the file of {@code --config-path}, environment {@code QDRANT__…}, environment
 * {@code SAMPO__…}.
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
    var layers = new ArrayList<>(List.of(EnvVarConfigReader.read(environment, "SAMPO_DEFAULT__")));
    var sources = new ArrayList<String>();
    var faults = new ArrayList<String>();
    var runMode = environment.getOrDefault("RUN_MODE", "development");
    for (var name : List.of("config", runMode, "local")) {
      YamlFile.find(workingFolder.resolve("config").resolve(name))
          .ifPresent(file -> {
            layers.add(YamlFile.read(file, workingFolder.relativize(file).toString()));
            sources.add(file.toString());
          });
    }
    if (extra.isPresent()) {
      var file = YamlFile.find(workingFolder.resolve(extra.get()));
      if (file.isPresent()) {
        layers.add(YamlFile.read(file.get(), extra.get()));
        sources.add(file.get().normalize().toString());
      } else {
        faults.add("Config file via --config-path is not found: " + extra.get());
      }
    }
    for (var prefix : List.of("QDRANT__", "SAMPO__")) {
      var variables = EnvVarConfigReader.read(environment, prefix);
      layers.add(variables);
      if (!variables.entries().isEmpty()) {
        sources.add("the " + prefix + " variables");
      }
    }

    var merged = MergedConfig.of(layers);
    faults.addAll(merged.faults());
    if (!faults.isEmpty()) {
      return new ConfigLoadResult.Invalid(faults);
    }
    TlsConfig.check(merged, workingFolder);
    var bucket = BucketConfig.of(merged, environment, workingFolder);
    bucket.ifPresent(BucketConfig::check);
    ApiKeyConfig.check(merged);
    KeylessConfig.check(merged);
    TracingConfig.check(merged);
    InferenceConfig.check(merged);
    RemotesConfig.check(merged);
    CollectionDefaultsReader.check(merged);
    SecurityKeys.check(merged, environment);
    if (!merged.faults().isEmpty()) {
      return new ConfigLoadResult.Invalid(merged.faults());
    }
    var notes = new ArrayList<String>();
    notes.add(
        "Configuration: " + (sources.isEmpty() ? "the defaults" : String.join(", ", sources)));
    if (!merged.withoutEffect().isEmpty()) {
      notes.add(
          "These settings have no effect in this version yet: "
              + String.join(", ", merged.withoutEffect()));
    }
    var otel = new OtelVariables(environment);
    var tracing = TracingConfig.of(merged, otel);
    var warnings = new ArrayList<>(merged.unknown());

    warnings.addAll(ApiKeyConfig.placeholders(merged));
    var errors = new ArrayList<>(ApiKeyConfig.openedByNull(merged).stream().toList());
    warnings.addAll(keepFormerFolders(merged, workingFolder));
    avoidSources(merged, workingFolder).ifPresent(notes::add);
    warnings.addAll(otel.warnings());
    var settings =
        new NodeSettings(
            merged.shared(workingFolder),
            ApiKeyConfig.of(merged),
            ApiKeyConfig.ofPeers(merged),
            KeylessConfig.of(merged),
            TlsConfig.ofClients(merged, workingFolder),
            TlsConfig.ofPeers(merged, workingFolder),
            bucket.map(BucketConfig::settings),
            CollectionDefaultsReader.defaults(merged),
            CollectionDefaultsReader.OPTIMIZERS_OVERWRITE.read(merged),
            InferenceConfig.of(merged),
            RemotesConfig.of(merged),
            tracing,
            TlsConfig.ofOutbound(merged, workingFolder, environment));
    var config = settings.config();
    checkPaths(config);
    var storageFault = folderFault(config, StorageKeys.STORAGE_PATH);
    if (storageFault.isPresent()) {
      return new ConfigLoadResult.Invalid(List.of(storageFault.get()));
    }
    folderFault(config, StorageKeys.SNAPSHOTS_PATH).ifPresent(errors::add);
    if (config.get(AuditKeys.ENABLED)) {
      folderFault(config, AuditKeys.DIR).ifPresent(errors::add);
    }
    return new ConfigLoadResult.Valid(settings, notes, warnings, errors);
  }

  /** Describes a file or broken link that stands in the place of a folder, or of one above it. */
  private static Optional<String> folderFault(NodeConfig config, ConfigKey<String> key) {
    return Stream.iterate(config.path(key), Objects::nonNull, Path::getParent)
        .filter(path -> Files.exists(path, LinkOption.NOFOLLOW_LINKS))
        .findFirst()
        .filter(ConfigLoader::isNoFolder)
        .map(path ->
            "%s is \"%s\", but %s is not a folder".formatted(key.path(), config.get(key), path));
  }

  /** Returns false after an I/O error, which the folder's first use reports as what it is. */
  private static boolean isNoFolder(Path path) {
    try {
      return !Files.readAttributes(path, BasicFileAttributes.class).isDirectory();
    } catch (IOException e) {
      return e instanceof NoSuchFileException; // a broken link
    }
  }

  /** Goes on using the data that an earlier release put into a folder named ~, and warns of it. */
  private static List<String> keepFormerFolders(MergedConfig merged, Path workingFolder) {
    var warnings = new ArrayList<String>();
    for (var key : List.<ConfigKey<?>>of(StorageKeys.STORAGE_PATH, StorageKeys.SNAPSHOTS_PATH)) {
      var name = merged.formerText(key).filter(it -> !Files.notExists(workingFolder.resolve(it)));
      if (name.isPresent()) {
        merged.set(key, name.get());
        warnings.add(
            "%s is %s, which is YAML's null. Using the existing folder %s; put the name in quotes"
                .formatted(key, name.get(), workingFolder.resolve(name.get())));
      }
    }
    return warnings;
  }

  /** Moves the default folders out of a checkout's module, and says where the data go. */
  private static Optional<String> avoidSources(MergedConfig merged, Path workingFolder) {
    if (!SourceCheckout.needsDataFolder(workingFolder)) {
      return Optional.empty();
    }
    if (merged.isDefault(AuditKeys.DIR)) {
      merged.set(AuditKeys.DIR, SourceCheckout.DATA_FOLDER + "/audit");
    }
    if (!merged.isDefault(StorageKeys.STORAGE_PATH)) {
      return Optional.empty();
    }
    merged.set(StorageKeys.STORAGE_PATH, SourceCheckout.DATA_FOLDER);
    return Optional.of(
        "Keeping the data in %s, because ./storage holds Sampo's source code"
            .formatted(workingFolder.resolve(SourceCheckout.DATA_FOLDER)));
  }

  /** Throws for a path that the locale cannot encode, before any part of the node has started. */
  private static void checkPaths(NodeConfig config) {
    var _ = LogKeys.file(config);
    var _ = config.path(StorageKeys.STORAGE_PATH);
    var _ = config.path(StorageKeys.SNAPSHOTS_PATH);
    var _ = config.get(ServiceKeys.STATIC_CONTENT_DIR).map(Path::of);
    if (config.get(AuditKeys.ENABLED)) {
      var _ = config.path(AuditKeys.DIR);
    }
  }
}
