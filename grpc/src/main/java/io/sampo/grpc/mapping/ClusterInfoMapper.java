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
      ProtoFields.put(local, "shard_key", shard.key());
    }
    for (var shard : collection.remote()) {
      var remote =
          result.addRemoteShardsBuilder().setShardId(shard.shard()).setPeerId(shard.peer().value());
      ProtoFields.put(remote, "state", shard.state());
      ProtoFields.put(remote, "shard_key", shard.key());
    }
    for (var transfer : collection.transfers()) {
      ProtoFields.write(
          transfer, result.addShardTransfersBuilder(), "number", "to_shard_id", "method");
    }
    if (collection.resharding() != null) {
      ProtoFields.write(
          collection.resharding(), result.addReshardingOperationsBuilder(), "uuid", "shard_ids");
    }
    return result.build();
  }
}
