package io.sampo.node.config;

import java.util.List;

/** The result of loading the configuration. */
public sealed interface ConfigLoadResult {
  /** A valid configuration. Its {@code errors} are logged but do not prevent the start. */
  record Valid(
      NodeSettings settings, List<String> notes, List<String> warnings, List<String> errors)
      implements ConfigLoadResult {}

  /** An invalid configuration, with all its errors. */
  record Invalid(List<ConfigError> faults) implements ConfigLoadResult {}
}
