package io.sampo.runtime.settings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares keys, and lists them for the loader. A class fills its group while it is initialized.
 * Defaults are given as in a configuration file: in the key's unit, and a choice as its word.
 */
public final class KeyGroup {
  private final List<ConfigKey<?>> keys = new ArrayList<>();
  private final Map<String, String> aliases = new HashMap<>();

  /** Declares a key that always has a value. */
  public <T> ConfigKey<T> declare(String path, ConfigType<T> type, Object builtIn) {
    Function<Optional<Object>, T> convert = parsed -> type.convert().apply(parsed.orElseThrow());
    return add(new ConfigKey<>(path, type, parse(path, type, builtIn), false, false, convert));
  }

  /** Declares a key without a default. An empty text counts as unset. */
  public <T> ConfigKey<Optional<T>> optional(String path, ConfigType<T> type) {
    return optional(path, type, null);
  }

  /** Declares a key whose default {@code null} in a file unsets. */
  public <T> ConfigKey<Optional<T>> optional(
      String path, ConfigType<T> type, @Nullable Object builtIn) {
    var parsed = builtIn == null ? null : parse(path, type, builtIn);
    return add(new ConfigKey<>(path, type, parsed, true, false, ifSet(type)));
  }

  /** Declares an optional text that no error shows. Blanks around it are dropped. */
  public ConfigKey<Optional<String>> secret(String path) {
    var type = ConfigType.TEXT;
    return add(new ConfigKey<>(path, type, null, true, true, ifSet(type)));
  }

  public <T> ConfigKey<T> add(ConfigKey<T> key) {
    keys.add(key);
    return key;
  }

  /** Accepts another name for a key. */
  public <T> ConfigKey<T> alias(String name, ConfigKey<T> key) {
    aliases.put(name, key.path());
    return key;
  }

  /** Returns the keys in the order of their declaration. */
  public List<ConfigKey<?>> keys() {
    return List.copyOf(keys);
  }

  /** Returns the name of a key by each of its aliases. */
  public Map<String, String> aliases() {
    return Map.copyOf(aliases);
  }

  private static <T> Function<Optional<Object>, Optional<T>> ifSet(ConfigType<T> type) {
    return parsed -> parsed.map(type.convert()).filter(value -> !"".equals(value));
  }

  private static Object parse(String path, ConfigType<?> type, Object builtIn) {
    return type.parser()
        .apply(builtIn.toString())
        .orElseThrow(
            () -> new IllegalArgumentException("the default of " + path + " " + type.rule()));
  }
}
