/**
 * The cluster overview, recent events and request history. Start with {@link
 * ClusterOverviewService}. It must not change the cluster, or know another feature.
 */
@NullMarked
package io.sampo.cluster.monitoring.overview;

import org.jspecify.annotations.NullMarked;
