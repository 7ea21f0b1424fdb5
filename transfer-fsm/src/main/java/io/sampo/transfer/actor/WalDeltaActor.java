package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;

/**
 * Runs a {@code wal_delta} transfer: the target keeps its data and replays what it lacks from the
 * source's WAL.
 */
final class WalDeltaActor extends ReplicaTransferActor {
  WalDeltaActor(Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
    super(transfer, targetState, port);
    stage(TransferStage.REPLAYING_WAL, () -> port.replayWal(transfer, transfer.from()));
    stage(TransferStage.SWITCHING_WRITES, () -> done(port.enableWrites(transfer)));
    stage(TransferStage.CATCHING_UP, this::catchUp);
  }
}
