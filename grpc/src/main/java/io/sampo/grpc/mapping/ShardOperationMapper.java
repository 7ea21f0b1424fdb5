package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.TransferRoute;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;

/** Maps cluster operations on shards: move, replicate, abort, restart and drop. */
public final class ShardOperationMapper {
  private ShardOperationMapper() {}

  public static ReplicaChangeRequest change(
      Collections.UpdateCollectionClusterSetupRequest request) {
    return switch (request.getOperationCase()) {
      case MOVE_SHARD -> transfer(request.getMoveShard(), false);
      case REPLICATE_SHARD -> transfer(request.getReplicateShard(), true);
      case ABORT_TRANSFER -> new ReplicaChangeRequest.Abort(route(request.getAbortTransfer()));
      case RESTART_TRANSFER ->
          new ReplicaChangeRequest.Restart(
              route(request.getRestartTransfer()),
              ProtoFields.require(request.getRestartTransfer(), "method", TransferMethod.class));
      case DROP_REPLICA ->
          new ReplicaChangeRequest.Drop(
              new ShardId(request.getDropReplica().getShardId()),
              new PeerId(request.getDropReplica().getPeerId()));
      case REPLICATE_POINTS -> copy(request.getReplicatePoints());
      case CREATE_SHARD_KEY, DELETE_SHARD_KEY, OPERATION_NOT_SET ->
          throw new InvalidArgumentException("empty operation");
    };
  }

  private static ReplicaChangeRequest transfer(Message transfer, boolean keepsSource) {
    return new ReplicaChangeRequest.Transfer(
        route(transfer), keepsSource, ProtoFields.get(transfer, "method", TransferMethod.class));
  }

  private static ReplicaChangeRequest copy(Collections.ReplicatePoints replicate) {
    var copy =
        new ReplicaChangeRequest.CopyPoints(
            ShardKeyMapper.key(replicate.getFromShardKey()),
            ShardKeyMapper.key(replicate.getToShardKey()),
            FilterMapper.filter(replicate.getFilter()));
    copy.fault()
        .ifPresent(fault -> {
          throw PointRequestValidator.violation("operation.to_shard_key", fault);
        });
    return copy;
  }

  /** Reads the fields that the operations on a transfer share with {@code AbortShardTransfer}. */
  private static TransferRoute route(Message operation) {
    var ends = ProtoFields.copy(operation, Collections.AbortShardTransfer.newBuilder());
    var route =
        new TransferRoute(
            new ShardId(ends.getShardId()),
            ends.hasToShardId() ? new ShardId(ends.getToShardId()) : null,
            new PeerId(ends.getFromPeerId()),
            new PeerId(ends.getToPeerId()));
    route
        .validationError()
        .ifPresent(fault -> {
          throw PointRequestValidator.violation("operation.to_peer_id", fault);
        });
    return route;
  }
}
