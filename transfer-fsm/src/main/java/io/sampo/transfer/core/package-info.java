/**
 * The state machine and retry policy of transfers: pure functions without actors or clocks. Start
 * with {@link TransferStateMachine}.
 */
@NullMarked
package io.sampo.transfer.core;

import org.jspecify.annotations.NullMarked;
