/**
 * One actor class per transfer method, all on the same state machine. Must not depend on the peer
 * protocol.
 */
@NullMarked
package io.sampo.transfer.actor;

import org.jspecify.annotations.NullMarked;
