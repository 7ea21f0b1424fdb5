/**
 * Shard transfers: the state machine, one actor per transfer method, and the code that copies files
 * and points. Must not depend on the catalog or on Raft. Start with {@link
 * io.sampo.transfer.actor.TransferActor}.
 */
@NullMarked
package io.sampo.transfer;

import org.jspecify.annotations.NullMarked;
