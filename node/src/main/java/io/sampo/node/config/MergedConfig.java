package io.sampo.node.config;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.config.ConfigEntry.RawValue;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigType.Shape;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.runtime.settings.OptionValues;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The validated, effective value of every known key after all configuration layers are merged. */
final class MergedConfig {
  private final Map<String, @Nullable Object> values = new HashMap<>();
  private final List<String> faults = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();

  /** The config sections that appear in a YAML file, even without any keys. */
  private final Set<String> sections = new HashSet<>();

  /** The keys whose last value is a null that earlier releases read as text, and that text. */
  private final Map<String, String> formerTexts = new HashMap<>();

  /** The keys that a source has set to a scalar, even if that is their default. */
  private final Set<String> given = new HashSet<>();

  private MergedConfig() {}

  /**
   * Merges the configuration layers; later layers override earlier ones. An invalid value is an
   * error even if a later layer overrides it.
   */
  static MergedConfig of(List<ConfigLayer> layers) {
    var merged = new MergedConfig();
    for (var key : ConfigKeyRegistry.all()) {
      merged.values.put(key.path(), key.builtIn());
    }

    for (var layer : layers) {
      merged.faults.addAll(layer.faults());
      layer.entries().forEach(entry -> merged.applyEntry(entry, layer));
    }
    return merged;
  }

  private void applyEntry(ConfigEntry entry, ConfigLayer layer) {
    var path = entry.path();
    var key =
        ConfigKeyRegistry.find(path).or(() -> ConfigKeyRegistry.enclosingFreeFormSection(path));
    var parent = ConfigKeyRegistry.find(path.substring(0, Math.max(0, path.lastIndexOf('.'))));
    if (key.isPresent()) {
      var shape = key.get().type().shape();
      if (!(shape == Shape.TREE || shape == Shape.OPTIONS)
          || !(entry.value() instanceof RawValue.Section)) {
        read(entry, key.get());
      }
    } else if (parent.isPresent() && parent.get().type().shape() == Shape.OPTIONS) {
      readOption(entry, parent.get());
    } else if (ConfigKeyRegistry.isSection(path)) {
      switch (entry.value()) {
        case RawValue.Section _ -> sections.add(path);
        case RawValue.Null _ -> {}
        case RawValue.Scalar _, RawValue.Sequence _ ->
            reject(entry.origin() + ": " + path + " must be a section of keys");
      }
    } else if (!(entry.value() instanceof RawValue.Section)) {
      reportUnknown(entry, layer);
    }
  }

  private void reportUnknown(ConfigEntry entry, ConfigLayer layer) {
    var subject = entry.origin() + ": unknown key " + entry.path();
    var hint =
        ConfigKeyRegistry.nearest(entry.path()).map("; did you mean %s?"::formatted).orElse("");
    if (SecurityKeys.isLost(entry, layer)) {
      reject(subject + " looks like a security setting" + hint);
    } else {
      unknown.add(subject + " is ignored" + hint);
    }
  }

  private void read(ConfigEntry entry, ConfigKey<?> key) {
    switch (entry.value()) {
      case RawValue.Scalar(var text) when text.isBlank() && !key.mayBeEmpty() -> {
        // an empty environment variable leaves the earlier value in place
      }
      case RawValue.Scalar(var text) -> {
        formerTexts.remove(key.path());
        given.add(key.path());
        key.type()
            .parser()
            .apply(key.secret() ? text.strip() : text)
            .ifPresentOrElse(
                value -> values.put(key.path(), value),
                () -> rejectValue(entry, key, key.type().rule()));
      }
      case RawValue.Null unset when key.secret() && unset.isTextInQdrant() ->
          reject(
              "%s: %s is %s, which may mean no secret or that word; write null, or use quotes"
                  .formatted(entry.origin(), key, unset.spelling()));
      case RawValue.Null unset -> {
        formerTexts.remove(key.path());
        given.remove(key.path());
        if (unset.wasText()) {
          formerTexts.put(key.path(), unset.spelling());
        }
        values.put(key.path(), key.nullable() ? null : key.builtIn());
      }
      case RawValue.Sequence(var scalars)
          when scalars.isPresent() && key.type().shape() == Shape.LIST ->
          values.put(key.path(), String.join(",", scalars.get()));
      case RawValue.Sequence _, RawValue.Section _ -> {
        if (key.type().shape() != Shape.TREE) {
          rejectValue(entry, key, key.type().rule());
        }
        values.put(key.path(), "a section");
      }
    }
  }

  private void readOption(ConfigEntry entry, ConfigKey<?> parent) {
    var name = entry.path().substring(parent.path().length() + 1);
    var options =
        values.get(parent.path()) instanceof ObjectNode earlier
            ? earlier
            : JsonNodeFactory.instance.objectNode();
    switch (entry.value()) {
      case RawValue.Scalar(var text) -> options.set(name, OptionValues.read(text));
      case RawValue.Null _ -> options.remove(name);
      case RawValue.Sequence _, RawValue.Section _ ->
          rejectValue(entry, parent.at(entry.path()), "must be a plain value");
    }
    values.put(parent.path(), options);
  }

  /** Returns the value that releases up to 0.5.0 gave a key that a null such as ~ unsets. */
  Optional<String> formerText(ConfigKey<?> key) {
    return Optional.ofNullable(formerTexts.get(key.path()));
  }

  boolean isGiven(ConfigKey<?> key) {
    return given.contains(key.path());
  }

  boolean isDefault(ConfigKey<?> key) {
    return Objects.equals(values.get(key.path()), key.builtIn());
  }

  /** Overrides a text key. */
  void set(ConfigKey<?> key, String text) {
    values.put(key.path(), text);
  }

  /** Notes an error, as one line that says what is wrong and where. */
  void reject(String error) {
    faults.add(error);
  }

  private void rejectValue(ConfigEntry entry, ConfigKey<?> key, String rule) {
    var value =
        switch (entry.value()) {
          case RawValue.Scalar _ when key.secret() -> "a value that is not shown";
          case RawValue.Scalar(var text) -> '"' + text + '"';
          case RawValue.Sequence _ -> "a list";
          case RawValue.Section _ -> "a section";
          case RawValue.Null _ -> "empty";
        };
    reject("%s: %s is %s, but %s".formatted(entry.origin(), key.path(), value, rule));
  }

  /**
   * Returns the errors of single values, and then those that the readers of sections have noted.
   */
  List<String> faults() {
    return List.copyOf(faults);
  }

  /** Returns a warning for each unknown key. */
  List<String> unknown() {
    return List.copyOf(unknown);
  }

  /** Returns the keys that differ from their defaults but have no effect in this version. */
  List<String> withoutEffect() {
    return IgnoredKeys.KEYS.keys().stream()
        .filter(key -> !isDefault(key))
        .map(ConfigKey::path)
        .filter(path -> !path.equals(IgnoredKeys.TELEMETRY_DISABLED))
        .sorted()
        .toList();
  }

  /** Reads a key of a configuration that has no {@link #faults}. */
  <T> T get(ConfigKey<T> key) {
    return key.valueOf(values.get(key.path()));
  }

  <T> @Nullable T orNull(ConfigKey<Optional<T>> key) {
    return get(key).orElse(null);
  }

  /** Returns the values of the keys that other packages read. */
  NodeConfig shared(Path workingFolder) {
    var shared = new HashMap<String, Object>();
    for (var group : ConfigKeyRegistry.SHARED) {
      group.keys().forEach(key -> shared.put(key.path(), get(key)));
    }
    return new NodeConfig(workingFolder, shared);
  }

  /** Returns true if a file mentions the section, or any key in it has a value. */
  boolean hasSection(String path) {
    var below = path + '.';
    return sections.contains(path)
        || values.entrySet().stream()
            .anyMatch(key -> key.getValue() != null && key.getKey().startsWith(below));
  }

  /** Returns the names of the sections directly below {@code path} in which a key has a value. */
  List<String> subsections(String path) {
    var below = path + '.';
    return values.entrySet().stream()
        .filter(key -> key.getValue() != null && key.getKey().startsWith(below))
        .map(key ->
            key.getKey().substring(below.length(), key.getKey().indexOf('.', below.length())))
        .distinct()
        .sorted()
        .toList();
  }
}
