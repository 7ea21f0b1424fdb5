/**
 * Shard replicas and their replication. Each replica is a persistent actor whose FSM is the replica
 * state. Knows the storage engine; must not know transfers or consensus.
 */
@NullMarked
package io.sampo.shard;

import org.jspecify.annotations.NullMarked;
