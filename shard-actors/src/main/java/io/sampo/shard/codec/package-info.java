/**
 * The stored formats of a replica's events and FSM state. Start with {@link
 * ReplicaEventSerializer}. Must not know of the classes that run a replica.
 */
@NullMarked
package io.sampo.shard.codec;

import org.jspecify.annotations.NullMarked;
