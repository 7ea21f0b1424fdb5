package io.sampo.cluster.api.cluster;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The automatic rebalancing mode. */
public enum BalanceMode {
  /** Rebalancing is neither planned nor run. */
  OFF,
  /** Rebalancing steps are reported to operators but not run. */
  PLAN,
  /** Rebalancing steps run automatically. */
  ON;

  /** Returns the name used in configuration and JSON. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the mode with this lower-case name, or empty if there is none. */
  public static Optional<BalanceMode> of(String label) {
    return Arrays.stream(values()).filter(auto -> auto.label().equals(label)).findFirst();
  }
}
