/**
 * The catalog of collections, shards, shard keys, aliases and replica states that Raft replicates:
 * its state (decision 0044), commands, events and rules. Independent of actors. Start with {@link
 * CatalogStateMachine}.
 */
@NullMarked
package io.sampo.cluster.control.catalog;

import org.jspecify.annotations.NullMarked;
