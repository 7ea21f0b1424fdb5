/** Cluster membership: joining, removal, readiness, peer status and the cluster management API. */
@NullMarked
package io.sampo.cluster.membership;

import org.jspecify.annotations.NullMarked;
