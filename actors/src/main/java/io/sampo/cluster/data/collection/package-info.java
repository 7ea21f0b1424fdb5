/** Creates, updates and deletes collections, shards and shard keys. */
@NullMarked
package io.sampo.cluster.data.collection;

import org.jspecify.annotations.NullMarked;
