package io.sampo.node.config;

import java.util.List;

/**
 * The entries of one configuration file or of the environment. Later entries override earlier ones.
 *
 * @param faults errors from reading it; if there are any, the entries are incomplete
 */
record Layer(List<Entry> entries, List<Fault> faults) {
  Layer {
    entries = List.copyOf(entries);
    faults = List.copyOf(faults);
  }
}
