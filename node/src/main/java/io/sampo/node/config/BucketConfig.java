package io.sampo.node.config;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.runtime.settings.ConfigKey;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the section of one cloud in {@code storage.snapshots_config}. As in Qdrant, that cloud's
 * usual environment variables supply missing values.
 */
sealed interface BucketConfig permits S3Config, GcsConfig, AzureConfig {
  /** Returns the reader of the selected cloud, or empty if snapshots are stored locally. */
  static Optional<BucketConfig> of(
      MergedConfig from, Map<String, String> environment, Path workingFolder) {
    return switch (from.get(StorageKeys.SNAPSHOTS_STORAGE)) {
      case LOCAL, LINKS -> Optional.empty();
      case S3 -> Optional.of(new S3Config(from, environment));
      case GCS, GCP -> Optional.of(new GcsConfig(from, environment, workingFolder));
      case AZURE -> Optional.of(new AzureConfig(from, environment, workingFolder));
    };
  }

  MergedConfig from();

  Map<String, String> environment();

  /** Returns the environment variables for each key; the first one that is set wins. */
  Map<ConfigKey<Optional<String>>, List<String>> variables();

  List<ConfigError> faults();

  /** Reads a section that has no {@link #faults}. */
  BucketSettings settings();

  default Optional<String> value(ConfigKey<Optional<String>> key) {
    return from().get(key).or(() -> setVariable(key).flatMap(this::variable));
  }

  default Optional<String> variable(String name) {
    return Optional.ofNullable(environment().get(name))
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }

  /** Returns the name of the key or the variable that supplies the key's value. */
  default String source(ConfigKey<Optional<String>> key) {
    return from().get(key).isPresent() ? key.path() : setVariable(key).orElse(key.path());
  }

  private Optional<String> setVariable(ConfigKey<Optional<String>> key) {
    return variables().getOrDefault(key, List.of()).stream()
        .filter(name -> variable(name).isPresent())
        .findFirst();
  }

  /** Returns an error for each of the keys that has no value. */
  default List<ConfigError> missing(List<ConfigKey<Optional<String>>> keys) {
    var cloud = from().get(StorageKeys.SNAPSHOTS_STORAGE).name().toLowerCase(Locale.ROOT);
    return keys.stream()
        .filter(key -> value(key).isEmpty())
        .map(key ->
            new ConfigError(
                "%s is \"%s\", but %s is not given"
                    .formatted(StorageKeys.SNAPSHOTS_STORAGE, cloud, key)))
        .toList();
  }

  /** Returns an error if the key has a value that is no URL. */
  default List<ConfigError> urlFaults(ConfigKey<Optional<String>> key) {
    return value(key).filter(text -> toUrl(text).isEmpty()).stream()
        .map(text ->
            new ConfigError(
                "%s is \"%s\", but must be an http or https URL"
                    .formatted(source(key), LenientUrlParser.redacted(text))))
        .toList();
  }

  /** As {@link #urlFaults}, for a URL to which paths are appended. */
  default List<ConfigError> baseUrlFaults(ConfigKey<Optional<String>> key) {
    return value(key).flatMap(BucketConfig::toUrl).filter(url -> !isBaseUrl(url)).isPresent()
        ? List.of(new ConfigError(source(key) + " must have no user and no query"))
        : urlFaults(key);
  }

  static Optional<URI> toUrl(String text) {
    return LenientUrlParser.parse(text).filter(LenientUrlParser::isHttp);
  }

  static boolean isBaseUrl(URI url) {
    return url.getRawQuery() == null && LenientUrlParser.credentials(url).isEmpty();
  }
}
