/** Decides which Dead replicas to recover, from where and when. Does not run the transfers. */
@NullMarked
package io.sampo.cluster.placement.recovery;

import org.jspecify.annotations.NullMarked;
