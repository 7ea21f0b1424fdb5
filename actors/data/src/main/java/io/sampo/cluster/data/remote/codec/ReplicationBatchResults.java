package io.sampo.cluster.data.remote.codec;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The results of a batch of replicated operations on one peer. Both futures fail if the peer does
 * not respond.
 *
 * @param logged completes when every operation is in the WAL or rejected
 * @param applied completes when every operation is applied or rejected
 */
public record ReplicationBatchResults(
    CompletionStage<List<ReplicationCodec.Result>> logged,
    CompletionStage<List<ReplicationCodec.Result>> applied) {}
