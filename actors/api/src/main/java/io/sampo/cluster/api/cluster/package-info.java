/**
 * The status of the cluster, and what an operator can do with it. Start with {@link ClusterApi}. It
 * must not know the catalog or how steps are planned.
 */
@NullMarked
package io.sampo.cluster.api.cluster;

import org.jspecify.annotations.NullMarked;
