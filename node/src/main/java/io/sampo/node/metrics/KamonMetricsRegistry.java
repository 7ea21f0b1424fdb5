package io.sampo.node.metrics;

import io.sampo.cluster.api.monitoring.CollectionTelemetry;
import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.cluster.monitoring.diagnostics.NodeHealth;
import io.sampo.cluster.standby.LinkStatus;
import io.sampo.node.config.KamonConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import kamon.metric.MetricBuilding;
import kamon.metric.MetricRegistry;
import kamon.prometheus.PrometheusSettings;
import kamon.prometheus.ScrapeDataBuilder;
import kamon.tag.TagSet;

/**
 * Holds one node's Kamon metrics and renders them in Prometheus text format. The registry is never
 * reset and has no thread or timer: a scrape shows everything that was recorded since the start
 * (decision 0012). Thread-safe.
 */
public final class KamonMetricsRegistry {
  private final Instruments instruments = new Instruments(KamonConfig.registry());
  private final List<Runnable> refreshes = new CopyOnWriteArrayList<>();

  /** The factory from which modules create their instruments. */
  private record Instruments(MetricRegistry registry) implements MetricBuilding {}

  /** Holder that loads the Prometheus output settings lazily, at the first scrape. */
  private static final class Format {
    static final PrometheusSettings.Generic SETTINGS = KamonConfig.format();
  }

  /** Returns the factory with which modules register their counters, gauges and histograms. */
  public MetricBuilding instruments() {
    return instruments;
  }

  /** Runs {@code refresh} before each scrape. It must not block or throw. */
  public void beforeEach(Runnable refresh) {
    refreshes.add(refresh);
  }

  /**
   * Renders all metrics in Prometheus text format: the registered instruments, followed by the
   * current process, health and replica gauges.
   */
  public String text(
      ProcessMetrics process,
      NodeHealth health,
      List<CollectionTelemetry> collections,
      TelemetryAnonymizationMode anonymity) {
    var sampled =
        sample(node -> {
          process.record(node);
          HealthMetrics.record(node, health);
          HealthMetrics.backups(node, health.backupSchedules(), anonymity);
          HealthMetrics.archives(node, health.archives(), anonymity);
          new ReplicaMetrics(node, anonymity).record(collections, health);
        });
    return text() + sampled;
  }

  /** Renders the gauges of a standby, if this peer runs its followers. */
  public String text(Optional<LinkStatus> standby, TelemetryAnonymizationMode anonymity) {
    return standby
        .map(status -> sample(node -> HealthMetrics.standby(node, status, anonymity)))
        .orElse("");
  }

  /** Renders the node's instruments in Prometheus text format 0.0.4. */
  public String text() {
    refreshes.forEach(Runnable::run);
    return format(instruments);
  }

  /** Uses a new registry, because the labels depend on the request and on the current replicas. */
  private static String sample(Consumer<Gauges> recorder) {
    var samples = new Instruments(KamonConfig.registry());
    recorder.accept(Gauges.of(samples));
    return format(samples).replace(ReplicaMetrics.ESCAPE, '\\');
  }

  private static String format(Instruments instruments) {
    var now = instruments.registry().snapshot(false);
    return new ScrapeDataBuilder(Format.SETTINGS, TagSet.Empty())
        .appendCounters(now.counters())
        .appendGauges(now.gauges())
        .appendHistograms(now.histograms())
        .appendHistograms(now.timers())
        .build();
  }
}
