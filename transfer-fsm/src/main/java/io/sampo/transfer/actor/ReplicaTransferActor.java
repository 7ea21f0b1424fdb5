package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferDecision;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Base class of the actors that copy data to one target replica for a transfer recorded in the
 * catalog. The coordinator spawns one actor per transfer. After a coordinator failover, the new
 * actor derives its first stage from the committed state of the target.
 */
public abstract sealed class ReplicaTransferActor extends TransferActor
    permits StreamRecordsActor, SnapshotActor, WalDeltaActor, ReplicatePointsActor {
  final Transfer transfer;
  final ReplicaState targetState;
  final ShardTransferClusterClient port;

  ReplicaTransferActor(
      Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
    super(transfer.method(), transfer.describe());
    this.transfer = transfer;
    this.targetState = targetState;
    this.port = port;
    stage(TransferStage.FINISHING, () -> done(port.finish(transfer)));
  }

  /** Returns the actor for the transfer's method, given the state of its target. */
  public static TransferActor of(
      Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
    if (transfer.selection().isPresent()) {
      return new ReplicatePointsActor(transfer, targetState, port);
    }
    return switch (transfer.method()) {
      case WAL_DELTA -> new WalDeltaActor(transfer, targetState, port);
      case SNAPSHOT -> new SnapshotActor(transfer, targetState, port);
      // Both methods copy all points here. Resharding spawns its own actors instead.
      case STREAM_RECORDS, RESHARDING_STREAM_RECORDS ->
          new StreamRecordsActor(transfer, targetState, port);
    };
  }

  /**
   * Waits until the active replicas know of the transfer. Then copies to them any writes that only
   * the target has, because the transfer would overwrite those writes.
   */
  final CompletionStage<StepResult> prepare() {
    return done(
        port.awaitActiveReplicas(transfer).thenCompose(_ -> port.recoverTargetWrites(transfer)));
  }

  /**
   * Makes the target replay the WAL of every active replica, so that it has every acknowledged
   * write. This covers writes that an active replica accepted before it learned of the target, and
   * therefore did not forward.
   */
  final CompletionStage<StepResult> catchUp() {
    return prepare()
        .thenCompose(_ -> {
          CompletionStage<StepResult> all = CompletableFuture.completedFuture(StepResult.DONE);
          for (var peer : port.activePeers(transfer)) {
            all = ifDone(all, () -> port.replayWal(transfer, peer));
          }
          return all;
        });
  }

  /** Continues with {@code next} if the step is complete, and otherwise returns its result. */
  static CompletionStage<StepResult> ifDone(
      CompletionStage<StepResult> step, Supplier<CompletionStage<StepResult>> next) {
    return step.thenCompose(result ->
        result == StepResult.DONE ? next.get() : CompletableFuture.completedFuture(result));
  }

  /**
   * Returns the stage at which to resume after a failover. If the method switches writes and the
   * target is Partial, the data is already copied, and the transfer resumes at {@code
   * SWITCHING_WRITES}. That stage commits the target's state again, which brings this peer's
   * catalog up to date. Otherwise the transfer restarts at its first stage.
   */
  @Override
  TransferStage firstStage() {
    return targetState == ReplicaState.PARTIAL && stages().contains(TransferStage.SWITCHING_WRITES)
        ? TransferStage.SWITCHING_WRITES
        : stages().getFirst();
  }

  @Override
  final CompletionStage<Void> end(TransferDecision decision, StepEnded last) {
    if (decision instanceof TransferDecision.FallBack(var method)) {
      assert transfer.selection().isEmpty() : transfer.describe() + " has no other method";
      log.info("Replacing {} with {}: {}", transfer.describe(), method.label(), last.reason());
      return port.replace(transfer, method);
    }
    if (decision instanceof TransferDecision.Abort) {
      log.warn(
          "Aborting {}, which failed while {}: {}",
          transfer.describe(),
          last.state().stage().label(),
          last.reason());
      return port.abort(transfer, last.reason());
    }
    assert last.state().stage() == TransferStage.FINISHING : transfer.describe() + " is unfinished";
    return CompletableFuture.completedFuture(null);
  }
}
