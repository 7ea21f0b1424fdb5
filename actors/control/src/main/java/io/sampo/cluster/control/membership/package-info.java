/** Cluster membership: joining, removal, readiness, peer status and the cluster management API. */
@NullMarked
package io.sampo.cluster.control.membership;

import org.jspecify.annotations.NullMarked;
