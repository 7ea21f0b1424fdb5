package io.sampo.node.config;

import java.util.List;

/** The result of loading the configuration. */
public sealed interface Loaded {
  /**
   * A valid configuration.
   *
   * @param errors problems to log as errors, which do not prevent the start
   */
  record Usable(
      NodeSettings settings, List<String> notes, List<String> warnings, List<String> errors)
      implements Loaded {}

  /** An invalid configuration, with all its errors. */
  record Faulty(List<Fault> faults) implements Loaded {}
}
