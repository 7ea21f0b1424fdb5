/**
 * Measures the recall of a sample of searches, and tunes their beam to a target. It knows only this
 * peer's replicas, and nothing of requests or other peers. Start with {@link RecallSampler}.
 */
@NullMarked
package io.sampo.cluster.data.recall;

import org.jspecify.annotations.NullMarked;
