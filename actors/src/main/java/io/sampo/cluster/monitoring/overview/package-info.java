/** The cluster overview, recent events and request history. Must not change the cluster. */
@NullMarked
package io.sampo.cluster.monitoring.overview;

import org.jspecify.annotations.NullMarked;
