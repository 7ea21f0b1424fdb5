/** Requests that create, change and describe collections, aliases and shard keys. */
@NullMarked
package io.sampo.cluster.api.collections;

import org.jspecify.annotations.NullMarked;
