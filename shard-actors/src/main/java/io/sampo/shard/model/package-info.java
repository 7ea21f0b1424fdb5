/**
 * A replica's states, commands, events and decisions: plain data without actors, files or time.
 * Start with {@link ReplicaState}.
 */
@NullMarked
package io.sampo.shard.model;

import org.jspecify.annotations.NullMarked;
