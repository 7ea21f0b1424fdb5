/**
 * Opens, closes and removes this peer's replicas, and finds them by id. Start with {@link
 * LocalReplicaManager}. Must not know of replication or of the catalog.
 */
@NullMarked
package io.sampo.shard.hosting;

import org.jspecify.annotations.NullMarked;
