package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;

/**
 * Runs a {@code snapshot} transfer: the target replaces its files with the source's, including all
 * indexes, and then replays the newer operations from the source's WAL.
 */
final class SnapshotActor extends ReplicaTransferActor {
  SnapshotActor(Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
    super(transfer, targetState, port);
    stage(TransferStage.PREPARING, this::prepare);
    stage(TransferStage.COPYING, () -> port.copyFiles(transfer));
    stage(TransferStage.REPLAYING_WAL, () -> port.replayWal(transfer, transfer.from()));
    stage(TransferStage.SWITCHING_WRITES, () -> done(port.enableWrites(transfer)));
    stage(TransferStage.CATCHING_UP, this::catchUp);
  }
}
