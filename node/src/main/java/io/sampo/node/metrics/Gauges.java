package io.sampo.node.metrics;

import kamon.metric.MetricBuilding;
import kamon.tag.TagSet;

/** Sets gauges with the same labels, in a registry that is used for one scrape. */
record Gauges(MetricBuilding kamon, TagSet labels) {
  static Gauges of(MetricBuilding kamon) {
    return new Gauges(kamon, TagSet.Empty());
  }

  Gauges with(String label, Object value) {
    return new Gauges(kamon, labels.withTag(label, value.toString()));
  }

  void gauge(String name, String help, double value) {
    kamon.gauge(name, help).withTags(labels).update(value);
  }

  void gauge(String name, String help, long value) {
    gauge(name, help, (double) value);
  }
}
