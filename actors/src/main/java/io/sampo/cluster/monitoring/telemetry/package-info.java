/** Collects the statistics behind the node's telemetry and metrics endpoints. */
@NullMarked
package io.sampo.cluster.monitoring.telemetry;

import org.jspecify.annotations.NullMarked;
