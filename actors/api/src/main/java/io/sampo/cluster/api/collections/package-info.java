/**
 * Requests that create, change and describe collections, aliases and shard keys. Start with {@link
 * CollectionsApi}. It must not know the catalog.
 */
@NullMarked
package io.sampo.cluster.api.collections;

import org.jspecify.annotations.NullMarked;
