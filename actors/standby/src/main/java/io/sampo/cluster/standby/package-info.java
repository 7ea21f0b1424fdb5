/**
 * Standby clusters: following another cluster, serving one, switchover and promotion. This package
 * knows neither REST nor where the other cluster is.
 */
@NullMarked
package io.sampo.cluster.standby;

import org.jspecify.annotations.NullMarked;
