/**
 * Implements the collections API, with shard keys and forks. It knows neither REST nor gRPC. Start
 * with {@link CatalogBackedCollectionsApi}.
 */
@NullMarked
package io.sampo.cluster.data.collection;

import org.jspecify.annotations.NullMarked;
