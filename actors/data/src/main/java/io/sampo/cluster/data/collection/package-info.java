/**
 * Implements the collections API, which manages collections, shards and shard keys, and the points
 * API without admission. It knows neither REST nor gRPC.
 */
@NullMarked
package io.sampo.cluster.data.collection;

import org.jspecify.annotations.NullMarked;
