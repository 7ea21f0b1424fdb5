package io.sampo.grpc.mapping;

import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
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
    wal(v, "wal_config", create.getWalConfig());
    optimizers(v, "optimizers_config", create.getOptimizersConfig());
    positive(v, "shard_number", create.hasShardNumber(), create.getShardNumber());
    vectors(v, create.getVectorsConfig());
    positive(v, "replication_factor", create.hasReplicationFactor(), create.getReplicationFactor());
    positive(
        v,
        "write_consistency_factor",
        create.hasWriteConsistencyFactor(),
        create.getWriteConsistencyFactor());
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
    if (update.hasTimeout()) {
      v.atLeast("timeout", update.getTimeout(), 1);
    }
    optimizers(v, "optimizers_config", update.getOptimizersConfig());
    var params = update.getParams();
    positive(
        v,
        "params.replication_factor",
        params.hasReplicationFactor(),
        params.getReplicationFactor());
    positive(
        v,
        "params.write_consistency_factor",
        params.hasWriteConsistencyFactor(),
        params.getWriteConsistencyFactor());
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

  private static void positive(ValidationErrors v, String path, boolean given, int value) {
    if (given) {
      v.atLeast(path, Integer.toUnsignedLong(value), 1);
    }
  }

  private static void positive(ValidationErrors v, String path, boolean given, long value) {
    if (given) {
      v.atLeast(path, value, 1);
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
    if (hnsw.hasEfConstruct()) {
      RequestValidationLimits.EF_CONSTRUCT.check(v, path + ".ef_construct", hnsw.getEfConstruct());
    }
    if (hnsw.hasFullScanThreshold()) {
      RequestValidationLimits.FULL_SCAN_THRESHOLD_KB.check(
          v, path + ".full_scan_threshold", hnsw.getFullScanThreshold());
    }
  }

  private static void wal(ValidationErrors v, String path, Collections.WalConfigDiff wal) {
    positive(v, path + ".wal_capacity_mb", wal.hasWalCapacityMb(), wal.getWalCapacityMb());
    positive(v, path + ".wal_retain_closed", wal.hasWalRetainClosed(), wal.getWalRetainClosed());
  }

  private static void optimizers(
      ValidationErrors v, String path, Collections.OptimizersConfigDiff optimizers) {
    if (optimizers.hasDeletedThreshold()) {
      RequestValidationLimits.FRACTION.check(
          v, path + ".deleted_threshold", optimizers.getDeletedThreshold());
    }
    if (optimizers.hasVacuumMinVectorNumber()) {
      RequestValidationLimits.VACUUM_MIN_VECTORS.check(
          v, path + ".vacuum_min_vector_number", optimizers.getVacuumMinVectorNumber());
    }
    positive(
        v,
        path + ".max_segment_size",
        optimizers.hasMaxSegmentSize(),
        optimizers.getMaxSegmentSize());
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
    positive(v, path + "max_query_limit", strict.hasMaxQueryLimit(), strict.getMaxQueryLimit());
    positive(v, path + "max_timeout", strict.hasMaxTimeout(), strict.getMaxTimeout());
    positive(v, path + "read_rate_limit", strict.hasReadRateLimit(), strict.getReadRateLimit());
    positive(v, path + "write_rate_limit", strict.hasWriteRateLimit(), strict.getWriteRateLimit());
    positive(v, path + "max_points_count", strict.hasMaxPointsCount(), strict.getMaxPointsCount());
    if (strict.hasMaxResidentMemoryPercent()) {
      RequestValidationLimits.PERCENT.check(
          v,
          path + "max_resident_memory_percent",
          Integer.toUnsignedLong(strict.getMaxResidentMemoryPercent()));
    }
    for (var multi : strict.getMultivectorConfig().getMultivectorConfigMap().values()) {
      positive(
          v,
          path + "multivector_config.multivector_config.?.max_vectors",
          multi.hasMaxVectors(),
          multi.getMaxVectors());
    }
    for (var sparse : strict.getSparseConfig().getSparseConfigMap().values()) {
      positive(
          v,
          path + "sparse_config.sparse_config.?.max_length",
          sparse.hasMaxLength(),
          sparse.getMaxLength());
    }
  }
}
