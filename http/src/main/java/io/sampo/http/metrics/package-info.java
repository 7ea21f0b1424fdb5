/** Renders node metrics in the Prometheus text format. Start with {@link NodeMetricsRenderer}. */
@NullMarked
package io.sampo.http.metrics;

import org.jspecify.annotations.NullMarked;
