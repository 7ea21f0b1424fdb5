package io.sampo.node.metrics;

import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.standby.Difference;
import io.sampo.cluster.standby.LinkStatus;
import java.util.Locale;
import kamon.metric.MetricBuilding;

/** Gauges for how far a standby is behind. Only the peer that runs the followers reports them. */
final class StandbyMetrics {
  private static final double MILLIS_PER_SECOND = 1_000;

  private StandbyMetrics() {}

  static void record(
      MetricBuilding kamon, LinkStatus status, TelemetryAnonymizationMode anonymity) {
    kamon
        .gauge("sampo_standby_connected", "1 if the followed cluster responds.")
        .withoutTags()
        .update(status.error() == null ? 1 : 0);
    var states = kamon.gauge("sampo_standby_collections", "Collections of a standby, by state.");
    for (var state : LinkStatus.State.values()) {
      states
          .withTag("state", state.name().toLowerCase(Locale.ROOT))
          .update(
              (double) status.collections().stream().filter(copy -> copy.state() == state).count());
    }
    var kinds =
        kamon.gauge(
            "sampo_standby_differences", "Differences between a standby and its source, by kind.");
    for (var kind : Difference.Kind.values()) {
      kinds
          .withTag("kind", kind.name().toLowerCase(Locale.ROOT))
          .update((double) status.differences().stream().filter(one -> one.kind() == kind).count());
    }
    for (var copy : status.collections()) {
      if (copy.lagMillis() != null) {
        kamon
            .gauge(
                "sampo_standby_lag_seconds",
                "Time since a standby's collection had all of its source's writes.")
            .withTag("collection", ReplicaMetrics.escape(anonymity.name(copy.name())))
            .update(copy.lagMillis() / MILLIS_PER_SECOND);
      }
    }
  }
}
