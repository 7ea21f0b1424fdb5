package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Collections;
import io.sampo.proto.JsonWithInt;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.WalConfig;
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
        ProtoFields.get(create, "shard_number", Integer.class),
        ProtoFields.get(create, "sharding_method", ShardingMethod.class),
        ProtoFields.get(create, "replication_factor", Integer.class),
        ProtoFields.get(create, "write_consistency_factor", Integer.class),
        ProtoFields.get(create, "on_disk_payload", Boolean.class),
        memory(create.getPayload()),
        ProtoFields.read(create.getHnswConfig(), HnswConfig.class),
        SettingsMapper.optimizers(create.getOptimizersConfig()),
        ProtoFields.read(create.getWalConfig(), WalConfig.class),
        ProtoFields.get(create, "quantization_config", QuantizationConfig.class),
        ProtoFields.get(create, "strict_mode_config", StrictModeConfig.class),
        metadata(create.getMetadataMap()),
        memory(create.getIdTracker()),
        ProtoFields.get(create, "rescoring_strategy", RescoringStrategy.class));
  }

  public static CollectionDiff update(Collections.UpdateCollection update) {
    return new CollectionDiff(
        update.hasVectorsConfig() ? VectorConfigMapper.diff(update.getVectorsConfig()) : null,
        update.hasSparseVectorsConfig()
            ? VectorConfigMapper.sparse(update.getSparseVectorsConfig())
            : null,
        ProtoFields.get(update, "hnsw_config", HnswConfig.class),
        ProtoFields.get(update, "optimizers_config", OptimizersConfig.class),
        update.hasParams() ? params(update.getParams()) : null,
        ProtoFields.get(update, "quantization_config", CollectionDiff.QuantizationDiff.class),
        ProtoFields.get(update, "strict_mode_config", StrictModeConfig.class),
        metadata(update.getMetadataMap()),
        ProtoFields.get(update, "rescoring_strategy", RescoringStrategy.class));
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

  private static CollectionDiff.ParamsDiff params(Collections.CollectionParamsDiff params) {
    return ProtoFields.read(
        params,
        CollectionDiff.ParamsDiff.class,
        Map.of(
            "payload_memory",
            () -> memory(params.getPayload()),
            "id_tracker",
            () -> memory(params.getIdTracker())));
  }

  private static @Nullable Memory memory(Message component) {
    return ProtoFields.get(component, "memory", Memory.class);
  }
}
