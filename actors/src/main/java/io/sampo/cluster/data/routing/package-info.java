/** Routes a request to a shard and selects the replicas that serve it. */
@NullMarked
package io.sampo.cluster.data.routing;

import org.jspecify.annotations.NullMarked;
