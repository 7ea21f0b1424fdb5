/** Telemetry, diagnostics and the overview of the cluster, as REST reports them. */
@NullMarked
package io.sampo.cluster.api.monitoring;

import org.jspecify.annotations.NullMarked;
