package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.TransferPort;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the filtered {@code stream_records} transfer of {@code replicate_points}, which copies
 * points to the shard of another shard key. Clients that give the source's key as fallback use the
 * source until the transfer ends. Their writes block briefly while the last points are sent.
 */
final class ReplicatePointsActor extends ReplicaTransferActor {
  ReplicatePointsActor(Transfer transfer, ReplicaState targetState, TransferPort port) {
    super(transfer, targetState, port);
    stage(TransferStage.COPYING, () -> port.sendSelectedPoints(transfer));
    // Writes block while the target is in Recovery.
    stage(
        TransferStage.SWITCHING_WRITES,
        () -> done(port.setTargetState(transfer, ReplicaState.PARTIAL, ReplicaState.RECOVERY)));
    stage(TransferStage.CATCHING_UP, this::sendLastPoints);
  }

  @Override
  TransferStage firstStage() {
    if (targetState == ReplicaState.RECOVERY) {
      return TransferStage.CATCHING_UP;
    }
    return targetState == ReplicaState.ACTIVE_READ
        ? TransferStage.FINISHING
        : TransferStage.COPYING;
  }

  /** Waits until all peers block writes, copies the remaining points, and switches reads over. */
  private CompletionStage<StepResult> sendLastPoints() {
    return port.awaitAllPeers(transfer)
        .thenCompose(_ -> port.sendSelectedPoints(transfer))
        .thenCompose(
            result ->
                result == StepResult.DONE
                    ? switchReads()
                    : CompletableFuture.completedFuture(result));
  }

  private CompletionStage<StepResult> switchReads() {
    return done(
        port.setTargetState(transfer, ReplicaState.RECOVERY, ReplicaState.ACTIVE_READ)
            .thenCompose(_ -> port.awaitAllPeers(transfer)));
  }
}
