package io.sampo.fault.operator;

import java.util.Locale;
import java.util.Set;

/**
 * One thing that happens to the healthy cluster of a round. It checks while its fault lasts, and
 * leaves any repair to {@link Recovery}. Its {@code toString} is its name.
 */
public sealed interface RoundStep permits Step, Injection, Calm, Measurement {
  /** Parses the name of a {@link Step} or an {@link Injection}. */
  static RoundStep parse(String name) {
    return name.contains(":") ? Injection.parse(name) : Step.valueOf(name.toUpperCase(Locale.ROOT));
  }

  default int minPeers() {
    return Injection.PEERS;
  }

  /** Returns what the round's machines must have from their first start. */
  default Set<Equipment> needs() {
    return Set.of();
  }

  void run(Scene scene);
}
