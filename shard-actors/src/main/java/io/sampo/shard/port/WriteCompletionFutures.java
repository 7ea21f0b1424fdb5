package io.sampo.shard.port;

import java.util.concurrent.CompletionStage;

/**
 * The progress of a write at one replica. Both stages yield the operation's sequence number there,
 * and fail with {@link io.sampo.storage.model.RejectedException} if it had no effect.
 *
 * @param logged completes when the operation is durable
 * @param applied completes when the operation is visible to reads
 */
public record WriteCompletionFutures(CompletionStage<Long> logged, CompletionStage<Long> applied) {}
