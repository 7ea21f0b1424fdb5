package io.sampo.truth;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The two collections that hold a data set: one with unnamed cosine vectors and payloads, and one
 * with a named vector for each other metric.
 */
enum DataSetCollection {
  COSINE(Set.of(Metric.COSINE)),
  METRICS(Set.of(Metric.DOT, Metric.EUCLID, Metric.MANHATTAN));

  private final Set<Metric> metrics;

  DataSetCollection(Set<Metric> metrics) {
    this.metrics = metrics;
  }

  Set<Metric> metrics() {
    return metrics;
  }

  boolean withPayload() {
    return this == COSINE;
  }

  /** Returns the collection's name on the server, which differs per protocol. */
  String name(ProtocolClient door) {
    return "truth-" + door.name().toLowerCase(Locale.ROOT) + "-" + name().toLowerCase(Locale.ROOT);
  }

  static DataSetCollection of(Metric metric) {
    return COSINE.metrics.contains(metric) ? COSINE : METRICS;
  }

  /** Returns the vector name used for a metric, or empty for the unnamed vector. */
  static Optional<String> vectorName(Metric metric) {
    return of(metric) == COSINE
        ? Optional.empty()
        : Optional.of(metric.name().toLowerCase(Locale.ROOT));
  }
}
