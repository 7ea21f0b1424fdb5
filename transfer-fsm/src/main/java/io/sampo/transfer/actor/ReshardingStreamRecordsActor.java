package io.sampo.transfer.actor;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.TransferDecision;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Runs a {@code resharding_stream_records} transfer, in which one replica sends migrating points to
 * their new shards. Resharding starts one such actor per source shard for each migration pass, and
 * handles its failures. The transfer has no catalog entry, because it can be resumed from the
 * resharding's committed stage.
 */
public final class ReshardingStreamRecordsActor extends TransferActor {
  private final CompletableFuture<Void> result = new CompletableFuture<>();

  /**
   * Creates the transfer of the replica of {@code shard} on peer {@code from}.
   *
   * @param migratePoints runs one time-limited step in which that replica sends more of its points
   */
  public ReshardingStreamRecordsActor(
      String collection,
      ShardId shard,
      PeerId from,
      Supplier<CompletionStage<StepResult>> migratePoints) {
    super(
        TransferMethod.RESHARDING_STREAM_RECORDS,
        "resharding_stream_records transfer of shard %s of collection %s from peer %s"
            .formatted(shard, collection, from));
    stage(TransferStage.COPYING, migratePoints);
  }

  /**
   * Completes when the new shards have every write that preceded the transfer, or fails with the
   * error that aborted it.
   */
  public CompletionStage<Void> result() {
    return result;
  }

  @Override
  CompletionStage<Void> end(TransferDecision decision, StepEnded last) {
    if (decision instanceof TransferDecision.Finish) {
      result.complete(null);
    } else {
      result.completeExceptionally(
          last.error().orElseGet(() -> new IllegalStateException(last.reason())));
    }
    return CompletableFuture.completedFuture(null);
  }
}
