package io.sampo.node.config;

import kamon.metric.MetricRegistry;
import kamon.prometheus.PrometheusSettings;
import kamon.util.Clock;

/**
 * Creates the Kamon metric registry and Prometheus settings, using Kamon's defaults and the
 * overrides in {@code application.conf}.
 */
public final class KamonConfig {
  /** Shared, because a new clock calibrates itself in a loop, and each scrape has a registry. */
  private static final Clock CLOCK = new Clock.Anchored();

  private KamonConfig() {}

  /** Creates an empty registry without a scheduler, so that it runs no background tasks. */
  public static MetricRegistry registry() {
    return new MetricRegistry(PekkoConfig.base(), CLOCK);
  }

  /** Returns the Prometheus output settings, such as histogram buckets. */
  public static PrometheusSettings.Generic format() {
    return PrometheusSettings.readSettings(PekkoConfig.base().getConfig("kamon.prometheus"));
  }
}
