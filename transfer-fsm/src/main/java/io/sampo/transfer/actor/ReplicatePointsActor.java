package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the filtered {@code stream_records} transfer of {@code replicate_points}, which copies
 * points to the shard of another shard key. Until the transfer ends, requests that name the
 * source's shard key as their fallback are routed to the source. Their writes block briefly while
 * the last points are sent.
 */
final class ReplicatePointsActor extends ReplicaTransferActor {
  ReplicatePointsActor(
      Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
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

  /**
   * Waits until all peers are blocking writes, copies the remaining points, and then routes reads
   * to the target shard.
   */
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
