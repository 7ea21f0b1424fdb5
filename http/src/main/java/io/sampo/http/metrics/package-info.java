/** Renders node metrics in the Prometheus text format. */
@NullMarked
package io.sampo.http.metrics;

import org.jspecify.annotations.NullMarked;
