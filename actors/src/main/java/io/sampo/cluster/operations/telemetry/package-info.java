/** Collects the statistics behind the node's telemetry and metrics endpoints. */
@NullMarked
package io.sampo.cluster.operations.telemetry;

import org.jspecify.annotations.NullMarked;
