package io.sampo.runtime.settings;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The values of a node's settings, which never change. Code on a hot path reads a key once and
 * keeps the value.
 *
 * @param workingFolder the base of relative paths
 * @param values converted values by the name of their key; other keys have their defaults
 */
public record NodeConfig(Path workingFolder, Map<String, Object> values) {
  public static final NodeConfig DEFAULTS = new NodeConfig(Path.of(""), Map.of());

  public NodeConfig {
    values = Map.copyOf(values);
  }

  @SuppressWarnings("unchecked") // a value is stored under the name of a key of its type
  public <T> T get(ConfigKey<T> key) {
    var value = values.get(key.path());
    return value == null ? key.valueOf(key.builtIn()) : (T) value;
  }

  /** Returns the file or folder that a key names. */
  public Path path(ConfigKey<String> key) {
    return workingFolder.resolve(get(key)).normalize();
  }

  /** Returns a copy with another value for one key. The key's range does not apply to it. */
  public <T> NodeConfig with(ConfigKey<T> key, T value) {
    var changed = new HashMap<>(values);
    changed.put(key.path(), value);
    return new NodeConfig(workingFolder, changed);
  }
}
