/**
 * Finds the shard keys that a request addresses, with their fallbacks and hash rings. It knows
 * nothing of replicas. Start with {@link ShardKeyResolver}.
 */
@NullMarked
package io.sampo.cluster.data.routing.key;

import org.jspecify.annotations.NullMarked;
