/**
 * Embedding and reranking by external model servers, on the peer that receives a request. It knows
 * nothing of shards, routing or the client protocols. Start with {@link InferenceService}.
 */
@NullMarked
package io.sampo.cluster.inference;

import org.jspecify.annotations.NullMarked;
