package io.sampo.node.config;

import java.util.List;

/** The result of loading the configuration. */
public sealed interface ConfigLoadResult {
  /** A usable configuration. Its {@code errors} are non-fatal: they are only logged at startup. */
  record Valid(
      NodeSettings settings, List<String> notes, List<String> warnings, List<String> errors)
      implements ConfigLoadResult {}

  /** An invalid configuration, with all its errors. */
  record Invalid(List<String> faults) implements ConfigLoadResult {}
}
