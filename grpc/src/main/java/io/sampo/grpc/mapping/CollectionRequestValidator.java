package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RecordFields;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.WalConfig;

/** Checks collection and index requests against Qdrant's limits before they are mapped. */
public final class CollectionRequestValidator {

  private CollectionRequestValidator() {}

  public static void create(Collections.CreateCollection create) {
    var v = new ValidationErrors();
    v.newCollectionName("collection_name", create.getCollectionName());
    bounded(v, "hnsw_config", create.getHnswConfig(), HnswConfig.class);
    bounded(v, "wal_config", create.getWalConfig(), WalConfig.class);
    bounded(v, "optimizers_config", create.getOptimizersConfig(), OptimizersConfig.class);
    positive(v, "", create, "shard_number");
    vectors(v, create.getVectorsConfig());
    positive(v, "", create, "replication_factor", "write_consistency_factor");
    quantization(v, "quantization_config.quantization", create.getQuantizationConfig());
    sparse(v, create.getSparseVectorsConfig());
    strictMode(v, create.getStrictModeConfig());
    if (create.getPayload().getMemory() == Collections.Memory.Pinned) {
      RequestValidationLimits.PAYLOAD_MEMORY.check(v, "payload.memory", Memory.PINNED);
    }
    PointRequestValidator.enforce(v);
  }

  public static void update(Collections.UpdateCollection update) {
    var v = new ValidationErrors();
    v.collectionName("collection_name", update.getCollectionName());
    positive(v, "", update, "timeout");
    bounded(v, "optimizers_config", update.getOptimizersConfig(), OptimizersConfig.class);
    positive(v, "params.", update.getParams(), "replication_factor", "write_consistency_factor");
    bounded(v, "hnsw_config", update.getHnswConfig(), HnswConfig.class);
    strictMode(v, update.getStrictModeConfig());
    sparse(v, update.getSparseVectorsConfig());
    PointRequestValidator.enforce(v);
  }

  public static void createFieldIndex(Points.CreateFieldIndexCollection create) {
    var v = new ValidationErrors();
    v.collectionName("collection_name", create.getCollectionName());
    var params = create.getFieldIndexParams().getIntegerIndexParams();
    if (params.hasLookup() && !params.getLookup() && params.hasRange() && !params.getRange()) {
      v.custom(
          "field_index_params.index_params.lookup", RequestValidationLimits.NO_LOOKUP_OR_RANGE);
    }
    PointRequestValidator.enforce(v);
  }

  public static void createVectorName(Points.CreateVectorNameRequest create) {
    var v = new ValidationErrors();
    v.collectionName("collection_name", create.getCollectionName());
    if (create.hasDenseConfig()) {
      RequestValidationLimits.VECTOR_SIZE.check(
          v, "vector_config.dense_config.size", create.getDenseConfig().getSize());
    }
    PointRequestValidator.enforce(v);
  }

  private static void positive(
      ValidationErrors v, String prefix, Message message, String... names) {
    for (var name : names) {
      v.atLeast(prefix + name, ProtoFields.get(message, name, Long.class), 1);
    }
  }

  /** Checks the fields that are set against the bounds of their record, in the message's order. */
  private static void bounded(ValidationErrors v, String path, Message message, Class<?> record) {
    message
        .getAllFields()
        .forEach((field, value) -> {
          for (var setting : RecordFields.of(record)) {
            if (setting.name().equals(field.getName())) {
              v.bounded(
                  path + "." + setting.name(),
                  setting,
                  value instanceof Integer n ? (Object) ProtoFields.unsigned(n) : value);
            }
          }
        });
  }

  private static void quantization(
      ValidationErrors v, String path, Collections.QuantizationConfig config) {
    bounded(v, path, config.getScalar(), QuantizationConfig.Scalar.class);
  }

  private static void vectors(ValidationErrors v, Collections.VectorsConfig vectors) {
    if (vectors.hasParams()) {
      vector(v, "vectors_config.config", vectors.getParams());
    }
    for (var params : vectors.getParamsMap().getMapMap().values()) {
      vector(v, "vectors_config.config.?", params);
    }
  }

  private static void vector(ValidationErrors v, String path, Collections.VectorParams params) {
    RequestValidationLimits.VECTOR_SIZE.check(v, path + ".size", params.getSize());
    bounded(v, path + ".hnsw_config", params.getHnswConfig(), HnswConfig.class);
    quantization(v, path + ".quantization_config.quantization", params.getQuantizationConfig());
    if (params.getMemory() == Collections.Memory.Pinned) {
      RequestValidationLimits.DENSE_VECTOR_MEMORY.check(v, path + ".memory", Memory.PINNED);
    }
  }

  private static void sparse(ValidationErrors v, Collections.SparseVectorConfig sparse) {
    for (var params : sparse.getMapMap().values()) {
      var datatype = ProtoFields.get(params.getIndex(), "datatype", Datatype.class);
      if (datatype != null) {
        RequestValidationLimits.SPARSE_DATATYPE.check(
            v, "sparse_vectors_config.map.?.index.datatype", datatype);
      }
    }
  }

  private static void strictMode(ValidationErrors v, Collections.StrictModeConfig strict) {
    String path = "strict_mode_config.";
    bounded(v, "strict_mode_config", strict, StrictModeConfig.class);
    if (!Float.isFinite(strict.getSearchMaxOversampling())) {
      v.add(path + "search_max_oversampling", "must be finite");
    }
    for (var multi : strict.getMultivectorConfig().getMultivectorConfigMap().values()) {
      positive(v, path + "multivector_config.multivector_config.?.", multi, "max_vectors");
    }
    for (var sparse : strict.getSparseConfig().getSparseConfigMap().values()) {
      positive(v, path + "sparse_config.sparse_config.?.", sparse, "max_length");
    }
  }
}
