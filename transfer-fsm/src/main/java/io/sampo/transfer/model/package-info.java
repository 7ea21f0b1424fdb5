/**
 * Transfers, their stages and step results as plain data. Must not depend on actors or clocks.
 * Start with {@link TransferStage}.
 */
@NullMarked
package io.sampo.transfer.model;

import org.jspecify.annotations.NullMarked;
