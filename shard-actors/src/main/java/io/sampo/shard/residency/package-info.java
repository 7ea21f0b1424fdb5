/**
 * What lets an idle replica close: leases on its engine, the summary that stands in for it, and the
 * choice of replicas to open and close. Start with {@link ResidentEngine}. Must not know of actors.
 */
@NullMarked
package io.sampo.shard.residency;

import org.jspecify.annotations.NullMarked;
