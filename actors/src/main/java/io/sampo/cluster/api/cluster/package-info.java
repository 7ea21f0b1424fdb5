/** The status of the cluster, and what an operator can do with it. */
@NullMarked
package io.sampo.cluster.api.cluster;

import org.jspecify.annotations.NullMarked;
