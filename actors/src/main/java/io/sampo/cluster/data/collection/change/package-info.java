/** Creates, updates and deletes collections, shards and shard keys. */
@NullMarked
package io.sampo.cluster.data.collection.change;

import org.jspecify.annotations.NullMarked;
