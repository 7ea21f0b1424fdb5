package io.sampo.node.config;

import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigType.Shape;
import io.sampo.runtime.settings.KeyGroup;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.schema.KeySuggester;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the keys of all groups by name. {@code conf/config.yaml} describes each key that has an
 * effect; the configuration reference is generated from both.
 */
final class ConfigKeyRegistry {
  /** The groups whose values are in a {@link NodeConfig}. */
  static final List<KeyGroup> SHARED =
      List.of(StorageKeys.KEYS, ServiceKeys.KEYS, ClusterKeys.KEYS, LogKeys.KEYS, AuditKeys.KEYS);

  /** The groups that only this package reads. */
  private static final List<KeyGroup> OWN =
      List.of(
          TracingConfig.KEYS,
          S3Config.KEYS,
          GcsConfig.KEYS,
          AzureConfig.KEYS,
          CollectionDefaultsReader.KEYS,
          ApiKeyConfig.KEYS,
          KeylessConfig.KEYS,
          TlsConfig.KEYS,
          InferenceConfig.KEYS,
          RemotesConfig.KEYS,
          IgnoredKeys.KEYS);

  /** Matches a section that the operator names. Its keys are declared under {@code name}. */
  private static final Pattern NAMED =
      Pattern.compile(
          "^(%s|%s)\\.[^.]+"
              .formatted(Pattern.quote(InferenceConfig.PROVIDERS), RemotesConfig.REMOTES));

  private static final Map<String, ConfigKey<?>> KEYS = new LinkedHashMap<>();
  private static final Map<String, String> ALIASES = new HashMap<>();

  static {
    for (var group : Stream.concat(SHARED.stream(), OWN.stream()).toList()) {
      group.keys().forEach(key -> KEYS.put(key.path(), key));
      ALIASES.putAll(group.aliases());
    }
  }

  private ConfigKeyRegistry() {}

  /** Looks up a key by its name or an alias. */
  static Optional<ConfigKey<?>> find(String path) {
    if (NAMED.matcher(path).lookingAt()) {
      ConfigKey<?> key = KEYS.get(registered(path));
      return key == null ? Optional.empty() : Optional.of(key.at(path));
    }
    return Optional.ofNullable(KEYS.get(ALIASES.getOrDefault(path, path)));
  }

  /** Returns a key of the sections that the operator names, for the section {@code name}. */
  static <T> ConfigKey<T> named(ConfigKey<T> key, String name) {
    return key.at(key.path().replace(".name.", '.' + name + '.'));
  }

  private static String registered(String path) {
    return NAMED.matcher(path).replaceFirst("$1.name");
  }

  /**
   * Returns the free-form section that contains {@code path}, if any. A free-form section accepts
   * arbitrary keys.
   */
  static Optional<ConfigKey<?>> enclosingFreeFormSection(String path) {
    for (var end = path.lastIndexOf('.'); end > 0; end = path.lastIndexOf('.', end - 1)) {
      var key = KEYS.get(path.substring(0, end));
      if (key != null && key.type().shape() == Shape.TREE) {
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

  static Iterable<ConfigKey<?>> all() {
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
}
