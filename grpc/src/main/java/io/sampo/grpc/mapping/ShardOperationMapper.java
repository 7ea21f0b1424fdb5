package io.sampo.grpc.mapping;

import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReplicaChangeRequest.TransferRoute;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.Collections.ShardTransferMethod;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import org.jspecify.annotations.Nullable;

/** Maps cluster operations on shards: move, replicate, abort, restart and drop. */
public final class ShardOperationMapper {
  private ShardOperationMapper() {}

  public static ReplicaChangeRequest move(Collections.MoveShard move) {
    return new ReplicaChangeRequest.Transfer(
        route(
            move.getShardId(),
            move.hasToShardId() ? move.getToShardId() : null,
            move.getFromPeerId(),
            move.getToPeerId()),
        false,
        move.hasMethod() ? method(move.getMethod()) : null);
  }

  public static ReplicaChangeRequest replicate(Collections.ReplicateShard replicate) {
    return new ReplicaChangeRequest.Transfer(
        route(
            replicate.getShardId(),
            replicate.hasToShardId() ? replicate.getToShardId() : null,
            replicate.getFromPeerId(),
            replicate.getToPeerId()),
        true,
        replicate.hasMethod() ? method(replicate.getMethod()) : null);
  }

  public static ReplicaChangeRequest abort(Collections.AbortShardTransfer abort) {
    return new ReplicaChangeRequest.Abort(
        route(
            abort.getShardId(),
            abort.hasToShardId() ? abort.getToShardId() : null,
            abort.getFromPeerId(),
            abort.getToPeerId()));
  }

  public static ReplicaChangeRequest restart(Collections.RestartTransfer restart) {
    return new ReplicaChangeRequest.Restart(
        route(
            restart.getShardId(),
            restart.hasToShardId() ? restart.getToShardId() : null,
            restart.getFromPeerId(),
            restart.getToPeerId()),
        method(restart.getMethod()));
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

  private static TransferRoute route(int shard, @Nullable Integer toShard, long from, long to) {
    var route =
        new TransferRoute(
            new ShardId(shard),
            toShard == null ? null : new ShardId(toShard),
            new PeerId(from),
            new PeerId(to));
    route
        .validationError()
        .ifPresent(fault -> {
          throw PointRequestValidator.violation("operation.to_peer_id", fault);
        });
    return route;
  }

  private static TransferMethod method(ShardTransferMethod method) {
    return switch (method) {
      case StreamRecords -> TransferMethod.STREAM_RECORDS;
      case Snapshot -> TransferMethod.SNAPSHOT;
      case WalDelta -> TransferMethod.WAL_DELTA;
      case ReshardingStreamRecords -> TransferMethod.RESHARDING_STREAM_RECORDS;
      case UNRECOGNIZED -> throw new InvalidArgumentException("Malformed shard transfer method");
    };
  }
}
