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
import java.util.function.Predicate;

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

  /** Notes the errors of the section and its variables in {@link #from}. */
  void check();

  /** Reads a section that has passed {@link #check}. */
  BucketSettings settings();

  default Optional<String> value(ConfigKey<Optional<String>> key) {
    return from().get(key).or(() -> setVariable(key).flatMap(this::variable));
  }

  default Optional<String> variable(String name) {
    return Optional.ofNullable(environment().get(name))
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }

  /** Reads a variable as Qdrant's library does. Returns empty for a text that is no boolean. */
  default Optional<Boolean> flag(String name) {
    return variable(name)
        .filter(text -> text.matches("(?i)1|true|on|yes|y|0|false|off|no|n"))
        .map(text -> text.matches("(?i)1|true|on|yes|y"));
  }

  /** Rejects each variable that is set and has such a name. The error shows no value. */
  default void refuse(Predicate<String> names, String reason) {
    environment().keySet().stream()
        .filter(name -> names.test(name) && flag(name).orElse(variable(name).isPresent()))
        .sorted()
        .forEach(name -> from().reject(name + " " + reason));
  }

  /**
   * Refuses the variables with which Qdrant's library protects a cloud's data, and Sampo cannot.
   */
  default void refuseUnsupported(String cloud) {
    var names = cloud + "_(PROXY_URL|DISABLE_SYSTEM_CERTIFICATES|(STORAGE_)?ENCRYPTION_KEY)";
    refuse(
        name -> name.matches(names),
        "is not supported: use HTTPS_PROXY, a trust store or the bucket's own encryption, and unset it");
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

  /** Rejects a key without a value. */
  default void require(ConfigKey<Optional<String>> key) {
    if (value(key).isEmpty()) {
      var cloud = from().get(StorageKeys.SNAPSHOTS_STORAGE).name().toLowerCase(Locale.ROOT);
      from()
          .reject(
              "%s is \"%s\", but %s is not given"
                  .formatted(StorageKeys.SNAPSHOTS_STORAGE, cloud, key));
    }
  }

  default Optional<URI> url(ConfigKey<Optional<String>> key) {
    return value(key).flatMap(BucketConfig::toUrl);
  }

  /** Rejects a value that is no URL. */
  default void checkUrl(ConfigKey<Optional<String>> key) {
    if (value(key).isPresent() && url(key).isEmpty()) {
      var shown = LenientUrlParser.redacted(value(key).orElseThrow());
      from().reject("%s is \"%s\", but must be an http or https URL".formatted(source(key), shown));
    }
  }

  /** As {@link #checkUrl}, for a URL to which paths are appended. */
  default void checkBaseUrl(ConfigKey<Optional<String>> key) {
    checkUrl(key);
    if (url(key).filter(url -> !isBaseUrl(url)).isPresent()) {
      from().reject(source(key) + " must have no user and no query");
    }
  }

  static Optional<URI> toUrl(String text) {
    return LenientUrlParser.parse(text).filter(LenientUrlParser::isHttp);
  }

  static boolean isBaseUrl(URI url) {
    return url.getRawQuery() == null && LenientUrlParser.credentials(url).isEmpty();
  }
}
