/** One actor per transfer method, all on one state machine. Must not know the peer protocol. */
@NullMarked
package io.sampo.transfer.actor;

import org.jspecify.annotations.NullMarked;
