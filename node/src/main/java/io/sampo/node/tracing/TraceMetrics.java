package io.sampo.node.tracing;

import kamon.metric.Counter;
import kamon.metric.MetricBuilding;

/** Counts the spans of a node that traces requests. */
public final class TraceMetrics {
  final Counter exported;
  final Counter dropped;

  public TraceMetrics(MetricBuilding kamon) {
    exported =
        kamon
            .counter("sampo_spans_exported_total", "Spans that the OTLP receiver has accepted.")
            .withoutTags();
    dropped =
        kamon
            .counter(
                "sampo_spans_dropped_total",
                "Spans lost because the OTLP receiver rejected them, failed or was too slow.")
            .withoutTags();
  }
}
