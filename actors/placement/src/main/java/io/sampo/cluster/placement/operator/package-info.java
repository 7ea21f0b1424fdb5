/**
 * Implements the cluster API, for a cluster and for a standalone node: status, membership changes,
 * transfers and metadata keys. It must not know REST or gRPC. Start with {@link
 * DistributedClusterApi}.
 */
@NullMarked
package io.sampo.cluster.placement.operator;

import org.jspecify.annotations.NullMarked;
