/** Durations and outcomes of calls, as telemetry reports them. */
@NullMarked
package io.sampo.cluster.data.stats;

import org.jspecify.annotations.NullMarked;
