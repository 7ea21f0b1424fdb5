package io.sampo.transfer.actor;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;

/**
 * Runs a {@code stream_records} transfer: the target is emptied and copies the source's points page
 * by page. It receives new writes from the start, so it misses no update to a point that is already
 * copied.
 */
final class StreamRecordsActor extends ReplicaTransferActor {
  StreamRecordsActor(Transfer transfer, ReplicaState targetState, ShardTransferClusterClient port) {
    super(transfer, targetState, port);
    stage(TransferStage.PREPARING, this::prepare);
    stage(
        TransferStage.COPYING,
        () -> ifDone(port.copyPoints(transfer), () -> done(port.awaitIndexing(transfer))));
    stage(TransferStage.CATCHING_UP, this::catchUp);
  }
}
