package io.sampo.grpc.mapping;

import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.proto.Collections;
import io.sampo.shard.model.ReplicaState;

/** Maps a collection's replicas, transfers and resharding to the cluster info response. */
public final class ClusterInfoMapper {
  private ClusterInfoMapper() {}

  public static Collections.CollectionClusterInfoResponse collection(
      CollectionClusterInfo collection, double seconds) {
    var result =
        Collections.CollectionClusterInfoResponse.newBuilder()
            .setPeerId(collection.self().value())
            .setShardCount(collection.shardCount())
            .setTime(seconds);
    for (var shard : collection.local()) {
      var local =
          result
              .addLocalShardsBuilder()
              .setShardId(shard.shard())
              .setPointsCount(shard.points())
              .setState(state(shard.state()));
      OptionalProtoFieldMapper.set(shard.key(), key -> local.setShardKey(ShardKeyMapper.key(key)));
    }
    for (var shard : collection.remote()) {
      var remote =
          result
              .addRemoteShardsBuilder()
              .setShardId(shard.shard())
              .setPeerId(shard.peer().value())
              .setState(state(shard.state()));
      OptionalProtoFieldMapper.set(shard.key(), key -> remote.setShardKey(ShardKeyMapper.key(key)));
    }
    for (var transfer : collection.transfers()) {
      result
          .addShardTransfersBuilder()
          .setShardId(transfer.shardId())
          .setFrom(transfer.from())
          .setTo(transfer.to())
          .setSync(transfer.sync());
    }
    OptionalProtoFieldMapper.set(
        collection.resharding(),
        resharding -> {
          var operation =
              result
                  .addReshardingOperationsBuilder()
                  .setShardId(resharding.shardId())
                  .setPeerId(resharding.peerId())
                  .setDirection(
                      resharding.direction() == ReshardingInfo.Direction.UP
                          ? Collections.ReshardingDirection.Up
                          : Collections.ReshardingDirection.Down);
          OptionalProtoFieldMapper.set(
              resharding.shardKey(), key -> operation.setShardKey(ShardKeyMapper.key(key)));
        });
    return result.build();
  }

  private static Collections.ReplicaState state(ReplicaState state) {
    return switch (state) {
      case ACTIVE -> Collections.ReplicaState.Active;
      case DEAD -> Collections.ReplicaState.Dead;
      case INITIALIZING -> Collections.ReplicaState.Initializing;
      case PARTIAL -> Collections.ReplicaState.Partial;
      case RECOVERY -> Collections.ReplicaState.Recovery;
      case PARTIAL_SNAPSHOT -> Collections.ReplicaState.PartialSnapshot;
      case MANUAL_RECOVERY -> Collections.ReplicaState.ManualRecovery;
      case LISTENER -> Collections.ReplicaState.Listener;
      case RESHARDING -> Collections.ReplicaState.Resharding;
      case RESHARDING_SCALE_DOWN -> Collections.ReplicaState.ReshardingScaleDown;
      case ACTIVE_READ -> Collections.ReplicaState.ActiveRead;
    };
  }
}
