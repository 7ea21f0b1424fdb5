package io.sampo.node.metrics;

import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.standby.Difference;
import io.sampo.cluster.standby.LinkStatus;
import java.util.Locale;

/** Gauges for how far a standby is behind. Only the peer that runs the followers reports them. */
final class StandbyMetrics {
  private static final double MILLIS_PER_SECOND = 1_000;

  private StandbyMetrics() {}

  static void record(Gauges node, LinkStatus status, TelemetryAnonymizationMode anonymity) {
    node.gauge(
        "sampo_standby_connected",
        "1 if the followed cluster responds.",
        status.error() == null ? 1 : 0);
    for (var state : LinkStatus.State.values()) {
      node.with("state", state.name().toLowerCase(Locale.ROOT))
          .gauge(
              "sampo_standby_collections",
              "Collections of a standby, by state.",
              status.collections().stream().filter(copy -> copy.state() == state).count());
    }
    for (var kind : Difference.Kind.values()) {
      node.with("kind", kind.name().toLowerCase(Locale.ROOT))
          .gauge(
              "sampo_standby_differences",
              "Differences between a standby and its source, by kind.",
              status.differences().stream().filter(one -> one.kind() == kind).count());
    }
    for (var copy : status.collections()) {
      if (copy.lagMillis() != null) {
        node.with("collection", ReplicaMetrics.escape(anonymity.name(copy.name())))
            .gauge(
                "sampo_standby_lag_seconds",
                "Time since a standby's collection had all of its source's writes.",
                copy.lagMillis() / MILLIS_PER_SECOND);
      }
    }
  }
}
