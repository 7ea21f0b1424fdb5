/**
 * One replica: its persistent actor, and the state that outlives the actor. Start with {@link
 * io.sampo.shard.actor.ShardReplica} and {@link io.sampo.shard.actor.LocalReplica}. Must not know
 * of other replicas, or of the actor that hosts them.
 */
@NullMarked
package io.sampo.shard.actor;

import org.jspecify.annotations.NullMarked;
