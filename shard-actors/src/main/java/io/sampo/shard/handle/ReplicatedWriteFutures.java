package io.sampo.shard.handle;

import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The progress of a submitted update.
 *
 * @param here its progress at this replica
 * @param copies its progress at each other replica; empty if the update was not replicated
 * @param effect completes before {@code copies}; for a repetition, with the effect of the first run
 */
public record ReplicatedWriteFutures(
    WriteCompletionFutures here,
    CompletionStage<List<RemoteWriteCompletionFutures>> copies,
    CompletionStage<WriteEffect> effect) {}
