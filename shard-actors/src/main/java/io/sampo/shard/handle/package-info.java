/**
 * The interfaces through which other code uses a local replica, one per job. Start with {@link
 * ReplicaHandle}. Must not know how a replica runs.
 */
@NullMarked
package io.sampo.shard.handle;

import org.jspecify.annotations.NullMarked;
