/**
 * Decides which Dead replicas to recover, from where and when. Does not run the transfers. Start
 * with {@link RecoveryScheduler}.
 */
@NullMarked
package io.sampo.cluster.placement.recovery;

import org.jspecify.annotations.NullMarked;
