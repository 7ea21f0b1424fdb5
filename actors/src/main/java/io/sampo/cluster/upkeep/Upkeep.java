package io.sampo.cluster.upkeep;

import java.time.Duration;
import java.util.function.Supplier;

/** What operators look after on one node. */
public record Upkeep(Quotas quotas, PeerQuotas peers, Issues issues) {

  /**
   * What they begin with.
   *
   * @param quotas limits until others are set
   * @param usage of this machine
   * @param slowRead how long a read may take before an index that it lacks is an issue
   */
  public record Settings(QuotaConfig quotas, Supplier<ResourceUsage> usage, Duration slowRead) {
    public static final Settings DEFAULTS =
        new Settings(QuotaConfig.NONE, () -> ResourceUsage.UNKNOWN, Duration.ofMillis(1200));
  }
}
