/**
 * Decides which Dead replicas to recover, from which source, and when to retry. Independent of the
 * transfer mechanics.
 */
@NullMarked
package io.sampo.cluster.operations.recovery;

import org.jspecify.annotations.NullMarked;
