package io.sampo.node.cli.admin;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The health of a collection or a cluster, from best to worst. */
public enum Health {
  HEALTHY,
  /** All data is served, but a peer or a replica is missing. */
  DEGRADED,
  /** A shard has no replica that serves, or the cluster has no leader. */
  UNAVAILABLE;

  @JsonValue
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Health worst(List<ClusterReport.Problem> problems) {
    return problems.stream()
        .map(ClusterReport.Problem::health)
        .max(Comparator.naturalOrder())
        .orElse(HEALTHY);
  }
}
