/**
 * One replica: its persistent actor, and the state that outlives the actor. Start with {@link
 * ShardReplica} and {@link LocalReplica}. Must not know of other replicas, or of the actor that
 * hosts them.
 */
@NullMarked
package io.sampo.shard.actor;

import org.jspecify.annotations.NullMarked;
