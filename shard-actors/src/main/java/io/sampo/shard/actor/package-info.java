/**
 * The actors that run this peer's replicas, and the handles that give access to them. Must not
 * depend on the client-facing collection API.
 */
@NullMarked
package io.sampo.shard.actor;

import org.jspecify.annotations.NullMarked;
