/**
 * Collects the statistics behind the node's telemetry and metrics endpoints. Start with {@link
 * NodeTelemetry}. It knows other features only through {@code cluster.api}, and must not know JSON
 * or Prometheus.
 */
@NullMarked
package io.sampo.cluster.monitoring.telemetry;

import org.jspecify.annotations.NullMarked;
