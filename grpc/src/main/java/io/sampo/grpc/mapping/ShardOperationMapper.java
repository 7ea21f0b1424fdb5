package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.TransferRoute;
import io.sampo.proto.Collections;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;

/** Maps cluster operations on shards: move, replicate, abort, restart and drop. */
public final class ShardOperationMapper {
  private ShardOperationMapper() {}

  public static ReplicaChangeRequest move(Collections.MoveShard move) {
    return new ReplicaChangeRequest.Transfer(
        route(move), false, ProtoFields.get(move, "method", TransferMethod.class));
  }

  public static ReplicaChangeRequest replicate(Collections.ReplicateShard replicate) {
    return new ReplicaChangeRequest.Transfer(
        route(replicate), true, ProtoFields.get(replicate, "method", TransferMethod.class));
  }

  public static ReplicaChangeRequest abort(Collections.AbortShardTransfer abort) {
    return new ReplicaChangeRequest.Abort(route(abort));
  }

  public static ReplicaChangeRequest restart(Collections.RestartTransfer restart) {
    return new ReplicaChangeRequest.Restart(
        route(restart), ProtoFields.require(restart, "method", TransferMethod.class));
  }

  public static ReplicaChangeRequest drop(Collections.Replica replica) {
    return new ReplicaChangeRequest.Drop(
        new ShardId(replica.getShardId()), new PeerId(replica.getPeerId()));
  }

  public static ReplicaChangeRequest copy(Collections.ReplicatePoints replicate) {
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
