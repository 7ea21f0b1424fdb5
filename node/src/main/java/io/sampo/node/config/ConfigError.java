package io.sampo.node.config;

import io.sampo.runtime.settings.ConfigKey;

/** A configuration error: one line with the location, the key, the value and the violated rule. */
public record ConfigError(String text) {

  static ConfigError of(ConfigEntry entry, ConfigKey<?> key, String rule) {
    var value =
        switch (entry.value()) {
          case ConfigEntry.RawValue.Scalar _ when key.secret() -> "a value that is not shown";
          case ConfigEntry.RawValue.Scalar(var text) -> '"' + text + '"';
          case ConfigEntry.RawValue.Sequence _ -> "a list";
          case ConfigEntry.RawValue.Section _ -> "a section";
          case ConfigEntry.RawValue.Null _ -> "empty";
        };
    return new ConfigError(
        "%s: %s is %s, but %s".formatted(entry.origin().describe(), key.path(), value, rule));
  }
}
