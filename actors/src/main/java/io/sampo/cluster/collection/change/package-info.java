/** Creates, updates and deletes collections, shards and shard keys. */
@NullMarked
package io.sampo.cluster.collection.change;

import org.jspecify.annotations.NullMarked;
