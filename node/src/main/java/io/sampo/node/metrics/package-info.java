/**
 * Renders Sampo's own metrics for Prometheus. Start with {@link KamonMetricsRegistry}. It reads
 * status records, and must not know the components that produce them.
 */
@NullMarked
package io.sampo.node.metrics;

import org.jspecify.annotations.NullMarked;
