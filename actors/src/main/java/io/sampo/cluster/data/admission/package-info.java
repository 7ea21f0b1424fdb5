/**
 * Implements the collection and point APIs: routes requests to shards and merges the results.
 * Independent of the REST and gRPC layers.
 */
@NullMarked
package io.sampo.cluster.data.admission;

import org.jspecify.annotations.NullMarked;
