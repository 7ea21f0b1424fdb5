/**
 * The state machine and replication rules of a replica, as pure functions. Must not depend on
 * actors, files or time. Start with {@link ReplicaStateMachine}.
 */
@NullMarked
package io.sampo.shard.core;

import org.jspecify.annotations.NullMarked;
