package io.sampo.transfer.port;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The peer requests and catalog changes that a transfer needs. Every method is non-blocking and
 * idempotent, and none retries.
 */
public interface ShardTransferClusterClient {
  /** Returns the peers, other than the target, that hold an active replica of the shard. */
  List<PeerId> activePeers(Transfer transfer);

  /** Makes the target replay the operations that it lacks from the WAL of {@code source}. */
  CompletionStage<StepResult> replayWal(Transfer transfer, PeerId source);

  /**
   * Makes the target copy the next points from the source. Returns {@code MORE} if the step's time
   * ran out before all points were copied.
   */
  CompletionStage<StepResult> copyPoints(Transfer transfer);

  /**
   * Makes the target continue downloading the source's files. Returns {@code MORE} if the step's
   * time ran out.
   */
  CompletionStage<StepResult> copyFiles(Transfer transfer);

  /**
   * Makes the source send the next points that match the transfer's filter. Returns {@code MORE} if
   * the step's time ran out, {@code DONE} once the target has every write that preceded the call.
   */
  CompletionStage<StepResult> sendSelectedPoints(Transfer transfer);

  /** Makes the source fetch the writes that only other active replicas of its shard have. */
  CompletionStage<Void> gatherAtSource(Transfer transfer);

  /** Copies the source's receipts to the shard that has received its selected points. */
  CompletionStage<Void> copyReceipts(Transfer transfer);

  /**
   * Waits until the target has indexed its points, so that searches do not scan them once it
   * serves. Also completes if that cannot be awaited, and at once if the shard lacks replicas.
   */
  CompletionStage<Void> awaitIndexing(Transfer transfer);

  /** Commits the state {@code to} for the target replica if its current state is {@code from}. */
  CompletionStage<Void> setTargetState(Transfer transfer, ReplicaState from, ReplicaState to);

  /** Waits until all live peers have applied the current catalog. */
  CompletionStage<Void> awaitAllPeers(Transfer transfer);

  /**
   * Waits until the peers with an active replica have applied the current catalog. Marks the
   * replicas of unreachable peers Dead, and soon those of sick or lagging ones.
   */
  CompletionStage<Void> awaitActiveReplicas(Transfer transfer);

  /**
   * Copies the writes that only the target has, for example after a network partition, to all
   * active replicas. The target is first told that it is not active, so that it stops acting as the
   * leader for new writes.
   */
  CompletionStage<Void> recoverTargetWrites(Transfer transfer);

  /** Commits the target as Partial, so that it receives new writes. */
  CompletionStage<Void> enableWrites(Transfer transfer);

  /** Commits the target as Active and removes the transfer from the catalog. */
  CompletionStage<Void> finish(Transfer transfer);

  /** Replaces the transfer in the catalog with one that uses {@code method}. */
  CompletionStage<Void> replace(Transfer transfer, TransferMethod method);

  /** Aborts the transfer in the catalog. */
  CompletionStage<Void> abort(Transfer transfer, String reason);
}
