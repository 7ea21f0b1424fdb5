/**
 * Shard replicas and their replication. Each replica is a persistent actor that runs a state
 * machine. This package depends on the storage engine, and must not depend on transfers or
 * consensus. Start with {@link io.sampo.shard.actor.ShardReplica}.
 */
@NullMarked
package io.sampo.shard;

import org.jspecify.annotations.NullMarked;
