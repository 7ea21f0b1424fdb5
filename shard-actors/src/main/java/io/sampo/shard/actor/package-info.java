/**
 * The actors that run this peer's replicas, and the handles that give access to them. Must not know
 * collections as clients see them.
 */
@NullMarked
package io.sampo.shard.actor;

import org.jspecify.annotations.NullMarked;
