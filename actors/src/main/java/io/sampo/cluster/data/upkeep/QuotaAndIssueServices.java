package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.ResourceUsage;
import java.time.Duration;
import java.util.function.Supplier;

/** Bundles a node's quota checks and issue registry. */
public record QuotaAndIssueServices(
    NodeQuotaEnforcer quotas, PeerQuotaChecker peers, IssueRegistry issues) {

  /**
   * The settings for quotas and issues.
   *
   * @param quotas the quota configuration to use until one is stored
   * @param usage measures this machine's resource usage
   * @param slowRead the latency above which a read's missing indexes are reported
   * @param recallCpuShare the part of one core that measuring recall may use
   */
  public record Settings(
      QuotaConfig quotas, Supplier<ResourceUsage> usage, Duration slowRead, double recallCpuShare) {
    public static final Settings DEFAULTS =
        new Settings(QuotaConfig.NONE, () -> ResourceUsage.UNKNOWN, Duration.ofMillis(1200), 0.02);
  }
}
