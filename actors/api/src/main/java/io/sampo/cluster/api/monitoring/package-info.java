/**
 * Telemetry, diagnostics and the overview of the cluster, as REST reports them. Start with {@link
 * TelemetryApi}. It must not know how they are collected.
 */
@NullMarked
package io.sampo.cluster.api.monitoring;

import org.jspecify.annotations.NullMarked;
