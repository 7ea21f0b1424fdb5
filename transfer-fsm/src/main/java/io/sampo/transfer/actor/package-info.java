/**
 * The actors that run shard transfers. Each transfer method has its own actor, and all share one
 * state machine. Must not depend on the peer protocol. Start with {@link TransferActor}.
 */
@NullMarked
package io.sampo.transfer.actor;

import org.jspecify.annotations.NullMarked;
