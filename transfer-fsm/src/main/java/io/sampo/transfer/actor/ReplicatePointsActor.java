package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.util.concurrent.CompletionStage;

/**
 * Runs the filtered {@code stream_records} transfer of {@code replicate_points}, which copies
 * points to the shard of another shard key. Requests that name the source's shard key as their
 * fallback switch to the target at the end. Their writes wait while the target is in Recovery or
 * ActiveRead, so that no peer reads a key that writes have left.
 */
final class ReplicatePointsActor extends ReplicaTransferActor {
  ReplicatePointsActor(
      Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
    super(transfer, targetState, port);
    stage(TransferStage.COPYING, this::copy);
    stage(
        TransferStage.SWITCHING_WRITES,
        () -> done(port.setTargetState(transfer, ReplicaState.PARTIAL, ReplicaState.RECOVERY)));
    stage(TransferStage.CATCHING_UP, this::sendLastPoints);
    stage(TransferStage.FINISHING, this::switchOver);
  }

  /** Both later stages start with a commit, which brings this peer's catalog up to date. */
  @Override
  TransferStage firstStage() {
    if (targetState == ReplicaState.RECOVERY) {
      return TransferStage.SWITCHING_WRITES;
    }
    return targetState == ReplicaState.ACTIVE_READ
        ? TransferStage.FINISHING
        : TransferStage.COPYING;
  }

  /** Sends what changes while the target indexes too, so that little is left when writes wait. */
  private CompletionStage<StepResult> copy() {
    return ifDone(
        port.sendSelectedPoints(transfer),
        () -> port.awaitIndexing(transfer).thenCompose(_ -> port.sendSelectedPoints(transfer)));
  }

  /** Waits until all peers are blocking writes, and copies the remaining points. */
  private CompletionStage<StepResult> sendLastPoints() {
    return port.awaitAllPeers(transfer)
        .thenCompose(_ -> port.awaitActiveReplicas(transfer))
        .thenCompose(_ -> port.gatherAtSource(transfer))
        .thenCompose(_ -> port.sendSelectedPoints(transfer));
  }

  /** Switches the reads of all peers to the target, and then the writes. */
  private CompletionStage<StepResult> switchOver() {
    return done(
        port.setTargetState(transfer, ReplicaState.RECOVERY, ReplicaState.ACTIVE_READ)
            .thenCompose(_ -> port.awaitAllPeers(transfer))
            .thenCompose(_ -> port.copyReceipts(transfer))
            .thenCompose(_ -> port.finish(transfer)));
  }
}
