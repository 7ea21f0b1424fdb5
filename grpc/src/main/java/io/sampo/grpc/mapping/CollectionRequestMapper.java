package io.sampo.grpc.mapping;

import static io.sampo.grpc.mapping.OptionalProtoFieldMapper.bool;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.JsonWithInt;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps validated requests that create or update collections and aliases. */
public final class CollectionRequestMapper {
  private CollectionRequestMapper() {}

  // NullAway reports false errors here, because javac drops the annotations inside the parameter
  // types of a compact constructor.
  @SuppressWarnings("NullAway")
  public static NewCollection create(Collections.CreateCollection create) {
    return new NewCollection(
        VectorConfigMapper.vectors(create.getVectorsConfig()),
        VectorConfigMapper.sparse(create.getSparseVectorsConfig()),
        count(create.hasShardNumber(), create.getShardNumber()),
        create.hasShardingMethod() ? sharding(create) : null,
        count(create.hasReplicationFactor(), create.getReplicationFactor()),
        count(create.hasWriteConsistencyFactor(), create.getWriteConsistencyFactor()),
        bool(create.hasOnDiskPayload(), create.getOnDiskPayload()),
        MemoryResidencySettingMapper.memory(create.getPayload()),
        IndexConfigMapper.hnsw(create.getHnswConfig()),
        IndexConfigMapper.optimizers(create.getOptimizersConfig()),
        IndexConfigMapper.wal(create.getWalConfig()),
        create.hasQuantizationConfig()
            ? QuantizationMapper.config(create.getQuantizationConfig())
            : null,
        create.hasStrictModeConfig() ? StrictModeMapper.config(create.getStrictModeConfig()) : null,
        metadata(create.getMetadataMap()),
        MemoryResidencySettingMapper.memory(create.getIdTracker()),
        create.hasRescoringStrategy()
            ? IndexConfigMapper.rescoring(create.getRescoringStrategy())
            : null);
  }

  private static ShardingMethod sharding(Collections.CreateCollection create) {
    return switch (create.getShardingMethod()) {
      case Auto -> ShardingMethod.AUTO;
      case Custom -> ShardingMethod.CUSTOM;
      case UNRECOGNIZED ->
          throw new InvalidArgumentException(
              "Malformed sharding method: " + create.getShardingMethodValue());
    };
  }

  public static CollectionDiff update(Collections.UpdateCollection update) {
    var params = update.getParams();
    return new CollectionDiff(
        update.hasVectorsConfig() ? VectorConfigMapper.diff(update.getVectorsConfig()) : null,
        update.hasSparseVectorsConfig()
            ? VectorConfigMapper.sparse(update.getSparseVectorsConfig())
            : null,
        update.hasHnswConfig() ? IndexConfigMapper.hnsw(update.getHnswConfig()) : null,
        update.hasOptimizersConfig()
            ? IndexConfigMapper.optimizers(update.getOptimizersConfig())
            : null,
        update.hasParams()
            ? new CollectionDiff.ParamsDiff(
                count(params.hasReplicationFactor(), params.getReplicationFactor()),
                count(params.hasWriteConsistencyFactor(), params.getWriteConsistencyFactor()),
                count(params.hasReadFanOutFactor(), params.getReadFanOutFactor()),
                OptionalProtoFieldMapper.number(
                    params.hasReadFanOutDelayMs(), params.getReadFanOutDelayMs()),
                bool(params.hasOnDiskPayload(), params.getOnDiskPayload()),
                MemoryResidencySettingMapper.memory(params.getPayload()),
                MemoryResidencySettingMapper.memory(params.getIdTracker()))
            : null,
        update.hasQuantizationConfig()
            ? QuantizationMapper.diff(update.getQuantizationConfig())
            : null,
        update.hasStrictModeConfig() ? StrictModeMapper.config(update.getStrictModeConfig()) : null,
        metadata(update.getMetadataMap()),
        update.hasRescoringStrategy()
            ? IndexConfigMapper.rescoring(update.getRescoringStrategy())
            : null);
  }

  public static List<AliasAction> aliases(Collections.ChangeAliases change) {
    return change.getActionsList().stream().map(CollectionRequestMapper::action).toList();
  }

  private static AliasAction action(Collections.AliasOperations operation) {
    return switch (operation.getActionCase()) {
      case CREATE_ALIAS ->
          new AliasAction.Create(
              operation.getCreateAlias().getCollectionName(),
              operation.getCreateAlias().getAliasName());
      case RENAME_ALIAS ->
          new AliasAction.Rename(
              operation.getRenameAlias().getOldAliasName(),
              operation.getRenameAlias().getNewAliasName());
      case DELETE_ALIAS -> new AliasAction.Delete(operation.getDeleteAlias().getAliasName());
      case ACTION_NOT_SET -> throw new InvalidArgumentException("Malformed AliasOperation type");
    };
  }

  private static @Nullable Map<String, @Nullable Object> metadata(
      Map<String, JsonWithInt.Value> metadata) {
    return metadata.isEmpty() ? null : JsonValueMapper.toJava(metadata);
  }

  private static @Nullable Integer count(boolean given, int unsigned) {
    return given ? RequestOptionsMapper.count(Integer.toUnsignedLong(unsigned)) : null;
  }
}
