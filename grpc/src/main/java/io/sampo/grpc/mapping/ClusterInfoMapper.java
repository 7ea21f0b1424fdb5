package io.sampo.grpc.mapping;

import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.proto.Collections;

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
          result.addLocalShardsBuilder().setShardId(shard.shard()).setPointsCount(shard.points());
      ProtoFields.put(local, "state", shard.state());
      OptionalProtoFieldMapper.set(shard.key(), key -> local.setShardKey(ShardKeyMapper.key(key)));
    }
    for (var shard : collection.remote()) {
      var remote =
          result.addRemoteShardsBuilder().setShardId(shard.shard()).setPeerId(shard.peer().value());
      ProtoFields.put(remote, "state", shard.state());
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
                  .setPeerId(resharding.peerId());
          ProtoFields.put(operation, "direction", resharding.direction());
          OptionalProtoFieldMapper.set(
              resharding.shardKey(), key -> operation.setShardKey(ShardKeyMapper.key(key)));
        });
    return result.build();
  }
}
