package io.sampo.node.config;

import java.util.List;

/**
 * The entries of one configuration file or of the environment. Later entries override earlier ones.
 *
 * @param faults errors from reading it; if there are any, the entries are incomplete
 */
record ConfigLayer(List<ConfigEntry> entries, List<String> faults) {
  ConfigLayer {
    entries = List.copyOf(entries);
    faults = List.copyOf(faults);
  }
}
