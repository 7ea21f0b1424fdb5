/**
 * Replication of a shard: elected leaders, how a write reaches all replicas, which replicas are
 * used, catch-up and anti-entropy. Must not depend on the client API. Start with {@link
 * WriteLeader}.
 */
@NullMarked
package io.sampo.shard.replication;

import org.jspecify.annotations.NullMarked;
