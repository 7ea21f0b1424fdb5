package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.ProtoFields.set;

import com.google.protobuf.Timestamp;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.collections.Alias;
import io.sampo.proto.Collections;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;

/** Maps collection info, cluster info and aliases to response messages. */
public final class CollectionInfoMapper {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final int NANOS_PER_MICRO = 1000;

  private CollectionInfoMapper() {}

  public static Collections.CollectionInfo info(CollectionInfo info) {
    var result =
        Collections.CollectionInfo.newBuilder()
            .setSegmentsCount(info.segmentsCount())
            .setPointsCount(info.pointsCount())
            .setIndexedVectorsCount(info.indexedVectorsCount())
            .setConfig(config(info.config()));
    ProtoFields.put(result, "status", info.status());
    var optimizer = result.getOptimizerStatusBuilder();
    if (info.optimizerError() == null) {
      optimizer.setOk(true);
    } else {
      optimizer.setError(info.optimizerError());
    }
    info.warnings().forEach(message -> result.addWarningsBuilder().setMessage(message));
    info.payloadSchema()
        .forEach((path, index) -> result.putPayloadSchema(path.text(), index(index)));
    var queue = result.getUpdateQueueBuilder().setLength(info.updateQueueLength());
    if (info.defers()) {
      queue.setDeferredPoints(info.deferredPoints());
    }
    set(info.config().params().createdMicros(), created -> result.setCreatedAt(timestamp(created)));
    return result.build();
  }

  private static Timestamp timestamp(long micros) {
    return Timestamp.newBuilder()
        .setSeconds(Math.floorDiv(micros, MICROS_PER_SECOND))
        .setNanos((int) Math.floorMod(micros, MICROS_PER_SECOND) * NANOS_PER_MICRO)
        .build();
  }

  private static Collections.PayloadSchemaInfo index(CollectionInfo.IndexInfo index) {
    var result = Collections.PayloadSchemaInfo.newBuilder().setPoints(index.points());
    ProtoFields.put(result, "data_type", index.schema().type());
    if (index.schema().withParams()) {
      result.setParams(PayloadIndexMapper.params(index.schema()));
    }
    return result.build();
  }

  private static Collections.CollectionConfig config(CollectionConfig config) {
    var result = Collections.CollectionConfig.newBuilder().setParams(params(config.params()));
    ProtoFields.put(result, "optimizer_config", config.optimizers());
    ProtoFields.put(result, "hnsw_config", config.hnsw());
    ProtoFields.put(result, "wal_config", config.wal());
    ProtoFields.put(result, "quantization_config", config.quantization());
    ProtoFields.put(result, "strict_mode_config", config.strictMode());
    ProtoFields.put(result, "rescoring_strategy", config.rescoring());
    if (config.metadata() != null) {
      JsonValueMapper.members(Payloads.encode(config.metadata()), result::putMetadata);
    }
    return result.build();
  }

  private static Collections.CollectionParams params(CollectionParams params) {
    var result =
        Collections.CollectionParams.newBuilder()
            .setShardNumber(params.shardNumber())
            .setOnDiskPayload(params.onDiskPayload())
            .setReplicationFactor(params.replicationFactor())
            .setWriteConsistencyFactor(params.writeConsistencyFactor())
            .setVectorsConfig(VectorConfigMapper.vectors(params.vectors()));
    set(params.readFanOutFactor(), result::setReadFanOutFactor);
    set(params.readFanOutDelayMs(), result::setReadFanOutDelayMs);
    ProtoFields.put(result, "sharding_method", params.shardingMethod());
    if (!params.sparseVectors().isEmpty()) {
      result.setSparseVectorsConfig(VectorConfigMapper.sparse(params.sparseVectors()));
    }
    set(
        params.payloadMemory(),
        memory -> ProtoFields.put(result.getPayloadBuilder(), "memory", memory));
    set(
        params.idTracker(),
        memory -> ProtoFields.put(result.getIdTrackerBuilder(), "memory", memory));
    return result.build();
  }

  public static Collections.AliasDescription alias(Alias alias) {
    return Collections.AliasDescription.newBuilder()
        .setAliasName(alias.name())
        .setCollectionName(alias.collection())
        .build();
  }

  /** Maps a collection's replicas, transfers and resharding. */
  public static Collections.CollectionClusterInfoResponse cluster(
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
