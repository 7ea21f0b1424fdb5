package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.proto.Collections;
import io.sampo.proto.Points;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Memory;

/** Checks collection and index requests against Qdrant's limits before they are mapped. */
public final class CollectionRequestValidator {

  private CollectionRequestValidator() {}

  public static void create(Collections.CreateCollection create) {
    var v = new ValidationErrors();
    v.newCollectionName("collection_name", create.getCollectionName());
    hnsw(v, "hnsw_config", create.getHnswConfig());
    positive(v, "wal_config.", create.getWalConfig(), "wal_capacity_mb", "wal_retain_closed");
    optimizers(v, create.getOptimizersConfig());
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
    optimizers(v, update.getOptimizersConfig());
    positive(v, "params.", update.getParams(), "replication_factor", "write_consistency_factor");
    hnsw(v, "hnsw_config", update.getHnswConfig());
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
      check(v, prefix, message, name, ValidationRule.atLeast(1L));
    }
  }

  /** Checks an integer field, if it is set. */
  private static void check(
      ValidationErrors v, String prefix, Message message, String name, ValidationRule<Long> rule) {
    var field = ProtoFields.field(message, name);
    if (message.hasField(field)) {
      rule.check(v, prefix + name, ProtoFields.unsigned((Number) message.getField(field)));
    }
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
    hnsw(v, path + ".hnsw_config", params.getHnswConfig());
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

  private static void hnsw(ValidationErrors v, String path, Collections.HnswConfigDiff hnsw) {
    check(v, path + ".", hnsw, "ef_construct", RequestValidationLimits.EF_CONSTRUCT);
    check(
        v, path + ".", hnsw, "full_scan_threshold", RequestValidationLimits.FULL_SCAN_THRESHOLD_KB);
  }

  private static void optimizers(ValidationErrors v, Collections.OptimizersConfigDiff config) {
    String path = "optimizers_config.";
    if (config.hasDeletedThreshold()) {
      RequestValidationLimits.FRACTION.check(
          v, path + "deleted_threshold", config.getDeletedThreshold());
    }
    check(v, path, config, "vacuum_min_vector_number", RequestValidationLimits.VACUUM_MIN_VECTORS);
    positive(v, path, config, "max_segment_size");
  }

  private static void quantization(
      ValidationErrors v, String path, Collections.QuantizationConfig quantization) {
    if (quantization.getScalar().hasQuantile()) {
      RequestValidationLimits.QUANTILE.check(
          v, path + ".quantile", (double) quantization.getScalar().getQuantile());
    }
  }

  private static void strictMode(ValidationErrors v, Collections.StrictModeConfig strict) {
    String path = "strict_mode_config.";
    positive(v, path, strict, "max_query_limit", "max_timeout");
    positive(v, path, strict, "read_rate_limit", "write_rate_limit", "max_points_count");
    check(v, path, strict, "max_resident_memory_percent", RequestValidationLimits.PERCENT);
    for (var multi : strict.getMultivectorConfig().getMultivectorConfigMap().values()) {
      positive(v, path + "multivector_config.multivector_config.?.", multi, "max_vectors");
    }
    for (var sparse : strict.getSparseConfig().getSparseConfigMap().values()) {
      positive(v, path + "sparse_config.sparse_config.?.", sparse, "max_length");
    }
  }
}
