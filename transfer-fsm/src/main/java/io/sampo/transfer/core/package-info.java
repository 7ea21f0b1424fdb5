/**
 * The state machine and the retry policy of transfers, as pure functions. Must not depend on actors
 * or clocks.
 */
@NullMarked
package io.sampo.transfer.core;

import org.jspecify.annotations.NullMarked;
