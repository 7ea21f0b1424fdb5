package io.sampo.node.config;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.config.ConfigEntry.RawValue;
import io.sampo.runtime.settings.ConfigKey;
import io.sampo.runtime.settings.ConfigKey.Support;
import io.sampo.runtime.settings.ConfigSyntax;
import io.sampo.runtime.settings.OptionValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The validated, effective value of every known key after all configuration layers are merged. */
final class MergedConfig {
  private final Map<String, @Nullable Object> values = new HashMap<>();
  private final List<ConfigError> faults = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private final TreeSet<String> withoutEffect = new TreeSet<>();

  /** The config sections that appear in a YAML file, even without any keys. */
  private final Set<String> sections = new HashSet<>();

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
      layer.entries().forEach(merged::applyEntry);
    }
    ConfigKeyRegistry.all().forEach(merged::checkSupport);
    return merged;
  }

  private void applyEntry(ConfigEntry entry) {
    var path = entry.path();
    var key =
        ConfigKeyRegistry.find(path).or(() -> ConfigKeyRegistry.enclosingFreeFormSection(path));
    var parent = ConfigKeyRegistry.find(path.substring(0, Math.max(0, path.lastIndexOf('.'))));
    if (key.isPresent()) {
      var kind = key.get().kind();
      if (!(kind instanceof ConfigSyntax.Tree || kind instanceof ConfigSyntax.Options)
          || !(entry.value() instanceof RawValue.Section)) {
        read(entry, key.get());
      }
    } else if (parent.isPresent() && parent.get().kind() instanceof ConfigSyntax.Options) {
      readOption(entry, parent.get());
    } else if (ConfigKeyRegistry.isSection(path)) {
      switch (entry.value()) {
        case RawValue.Section _ -> sections.add(path);
        case RawValue.Null _ -> {}
        case RawValue.Scalar _, RawValue.Sequence _ ->
            faults.add(
                new ConfigError(
                    entry.origin().describe() + ": " + path + " must be a section of keys"));
      }
    } else if (!(entry.value() instanceof RawValue.Section)) {
      unknown.add(
          "%s: unknown key %s is ignored%s"
              .formatted(
                  entry.origin().describe(),
                  path,
                  ConfigKeyRegistry.nearest(path)
                      .map(near -> "; did you mean " + near + "?")
                      .orElse("")));
    }
  }

  private void read(ConfigEntry entry, ConfigKey key) {
    switch (entry.value()) {
      case RawValue.Scalar(var text) when text.isBlank() && !key.mayBeEmpty() -> {
        // an empty environment variable leaves the earlier value in place
      }
      case RawValue.Scalar(var text) ->
          key.kind()
              .read(key.secret() ? text.strip() : text)
              .ifPresentOrElse(
                  value -> values.put(key.path(), value),
                  () -> faults.add(ConfigError.of(entry, key, key.kind().rule())));
      case RawValue.Null _ -> values.put(key.path(), key.nullable() ? null : key.builtIn());
      case RawValue.Sequence(var scalars)
          when scalars.isPresent() && key.kind() instanceof ConfigSyntax.TextList ->
          values.put(key.path(), String.join(",", scalars.get()));
      case RawValue.Sequence _, RawValue.Section _ -> {
        if (!(key.kind() instanceof ConfigSyntax.Tree)) {
          faults.add(ConfigError.of(entry, key, key.kind().rule()));
        }
        values.put(key.path(), "a section");
      }
    }
  }

  private void readOption(ConfigEntry entry, ConfigKey parent) {
    var name = entry.path().substring(parent.path().length() + 1);
    var options = options(parent.path());
    switch (entry.value()) {
      case RawValue.Scalar(var text) -> options.set(name, OptionValues.read(text));
      case RawValue.Null _ -> options.remove(name);
      case RawValue.Sequence _, RawValue.Section _ ->
          faults.add(ConfigError.of(entry, parent.at(entry.path()), "must be a plain value"));
    }
    values.put(parent.path(), options);
  }

  private void checkSupport(ConfigKey key) {
    var value = values.get(key.path());
    switch (key.use()) {
      case Support.Effective _ -> {}
      case Support.NoEffectYet _ -> {
        if (value != null && !value.equals(key.builtIn())) {
          withoutEffect.add(key.path());
        }
      }
    }
  }

  List<ConfigError> faults() {
    return List.copyOf(faults);
  }

  /** Returns a warning for each unknown key. */
  List<String> unknown() {
    return List.copyOf(unknown);
  }

  /** Returns the keys that differ from their defaults but have no effect in this version. */
  List<String> withoutEffect() {
    return List.copyOf(withoutEffect);
  }

  boolean flag(String path) {
    return (Boolean) required(path);
  }

  long whole(String path) {
    return (Long) required(path);
  }

  double decimal(String path) {
    return (Double) required(path);
  }

  String text(String path) {
    return (String) required(path);
  }

  @Nullable Long wholeOrNull(String path) {
    return (Long) values.get(path);
  }

  @Nullable Integer intOrNull(String path) {
    var number = wholeOrNull(path);
    return number == null ? null : number.intValue();
  }

  <E extends Enum<E>> @Nullable E wordOrNull(String path, Class<E> words) {
    return optionalText(path)
        .map(word -> Enum.valueOf(words, word.toUpperCase(Locale.ROOT)))
        .orElse(null);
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
        .map(
            key ->
                key.getKey().substring(below.length(), key.getKey().indexOf('.', below.length())))
        .distinct()
        .sorted()
        .toList();
  }

  List<String> textList(String path) {
    return Stream.of(optionalText(path).orElse("").split(","))
        .map(String::strip)
        .filter(text -> !text.isEmpty())
        .distinct()
        .toList();
  }

  ObjectNode options(String path) {
    return values.get(path) instanceof ObjectNode options
        ? options
        : JsonNodeFactory.instance.objectNode();
  }

  @Nullable Double decimalOrNull(String path) {
    return (Double) values.get(path);
  }

  @Nullable Boolean flagOrNull(String path) {
    return (Boolean) values.get(path);
  }

  Optional<String> optionalText(String path) {
    return Optional.ofNullable((String) values.get(path)).filter(text -> !text.isEmpty());
  }

  private Object required(String path) {
    var value = values.get(path);
    if (value != null) {
      return value;
    }
    throw new IllegalStateException(path + " has no built-in value");
  }
}
