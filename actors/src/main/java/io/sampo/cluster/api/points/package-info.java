/** The collection and point APIs that the REST and gRPC layers call. */
@NullMarked
package io.sampo.cluster.api.points;

import org.jspecify.annotations.NullMarked;
