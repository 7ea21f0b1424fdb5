package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorParams;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a collection's configuration as Qdrant does: values that the user set are echoed, and some
 * fields are written even when unset.
 */
public final class CollectionConfigWriter {
  private CollectionConfigWriter() {}

  /** Returns the configuration as a JSON object. */
  public static byte[] bytes(CollectionConfig config) {
    JsonValueWriter body = out -> write(config, out);
    return body.toBytes();
  }

  /**
   * Writes a collection's configuration for telemetry. The rescoring strategy is written even if it
   * is unset, because clients require the field.
   */
  static void telemetry(CollectionConfig config, JsonGenerator out) throws IOException {
    write(config, Objects.requireNonNullElse(config.rescoring(), RescoringStrategy.AUTO), out);
  }

  static void write(CollectionConfig config, JsonGenerator out) throws IOException {
    write(config, config.rescoring(), out);
  }

  private static void write(
      CollectionConfig config, @Nullable RescoringStrategy rescoring, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        all -> {
          all.object("params", members -> params(config.params(), members));
          all.object(
              "hnsw_config",
              members -> {
                var hnsw = config.hnsw();
                members
                    .field("m", hnsw.m())
                    .field("ef_construct", hnsw.efConstruct())
                    .field("full_scan_threshold", hnsw.fullScanThreshold())
                    .field("max_indexing_threads", hnsw.maxIndexingThreads())
                    .field("on_disk", hnsw.onDisk());
                rareHnsw(hnsw, members);
              });
          all.object("optimizer_config", members -> optimizers(config.optimizers(), members));
          all.object(
              "wal_config",
              members ->
                  members
                      .field("wal_capacity_mb", config.wal().walCapacityMb())
                      .field("wal_segments_ahead", config.wal().walSegmentsAhead())
                      .field("wal_retain_closed", config.wal().walRetainClosed()));
          if (config.quantization() == null) {
            all.field("quantization_config", null);
          } else {
            quantization(config.quantization(), all);
          }
          if (config.strictMode() != null) {
            strictMode(config.strictMode(), all);
          }
          if (config.metadata() != null) {
            metadata(config.metadata(), out);
          }
          all.optional("rescoring_strategy", rescoring);
        });
  }

  private static void metadata(Map<String, @Nullable Object> metadata, JsonGenerator out)
      throws IOException {
    out.writeFieldName("metadata");
    Payload encoded = Payloads.encode(metadata);
    Payloads.toJson(encoded, out);
  }

  static void params(CollectionParams params, JsonObjectWriter members) throws IOException {
    var vectors = params.vectors();
    if (vectors.single()) {
      members.object("vectors", one -> vector(vectors.byName().values().iterator().next(), one));
    } else {
      members.object(
          "vectors",
          named -> {
            for (var vector : vectors.byName().entrySet()) {
              named.object(vector.getKey(), one -> vector(vector.getValue(), one));
            }
          });
    }
    members
        .field("shard_number", params.shardNumber())
        .optional("sharding_method", params.shardingMethod())
        .field("replication_factor", params.replicationFactor())
        .field("write_consistency_factor", params.writeConsistencyFactor())
        .optional("read_fan_out_factor", params.readFanOutFactor())
        .optional("read_fan_out_delay_ms", params.readFanOutDelayMs())
        .field("on_disk_payload", params.onDiskPayload());
    if (params.payloadMemory() != null) {
      members.object("payload", payload -> payload.field("memory", params.payloadMemory()));
    }
    if (params.idTracker() != null) {
      members.object("id_tracker", tracker -> tracker.field("memory", params.idTracker()));
    }
    if (!params.sparseVectors().isEmpty()) {
      members.object(
          "sparse_vectors",
          named -> {
            for (var sparse : params.sparseVectors().entrySet()) {
              named.object(sparse.getKey(), one -> sparse(sparse.getValue(), one));
            }
          });
    }
  }

  private static void vector(VectorParams vector, JsonObjectWriter members) throws IOException {
    members.field("size", vector.size()).field("distance", vector.distance());
    var hnsw = vector.hnswConfig();
    if (hnsw != null) {
      members.object(
          "hnsw_config",
          given -> {
            given
                .optional("m", hnsw.m())
                .optional("ef_construct", hnsw.efConstruct())
                .optional("full_scan_threshold", hnsw.fullScanThreshold())
                .optional("max_indexing_threads", hnsw.maxIndexingThreads())
                .optional("on_disk", hnsw.onDisk());
            rareHnsw(hnsw, given);
          });
    }
    if (vector.quantizationConfig() != null) {
      quantization(vector.quantizationConfig(), members);
    }
    members
        .optional("on_disk", vector.onDisk())
        .optional("memory", vector.memory())
        .optional("datatype", vector.datatype());
    if (vector.multivector()) {
      members.object("multivector_config", multi -> multi.field("comparator", "max_sim"));
    }
  }

  private static void rareHnsw(HnswConfig hnsw, JsonObjectWriter members) throws IOException {
    members
        .optional("payload_m", hnsw.payloadM())
        .optional("inline_storage", hnsw.inlineStorage())
        .optional("memory", hnsw.memory())
        .optional("indexing_algorithm", hnsw.indexingAlgorithm())
        .optional("indexing_effort", hnsw.indexingEffort());
  }

  private static void sparse(SparseVectorParams sparse, JsonObjectWriter members)
      throws IOException {
    var index = sparse.index();
    if (index != null) {
      members.object(
          "index",
          given ->
              given
                  .optional("full_scan_threshold", index.fullScanThreshold())
                  .optional("on_disk", index.onDisk())
                  .optional("memory", index.memory())
                  .optional("datatype", index.datatype()));
    }
    members.optional("modifier", sparse.modifier());
  }

  private static void optimizers(OptimizersConfig config, JsonObjectWriter members)
      throws IOException {
    members
        .field("deleted_threshold", config.deletedThreshold())
        .field("vacuum_min_vector_number", config.vacuumMinVectorNumber())
        .field("default_segment_number", config.defaultSegmentNumber())
        .field("max_segment_size", config.maxSegmentSize())
        .field("memmap_threshold", config.memmapThreshold())
        .field("indexing_threshold", config.indexingThreshold())
        .field("flush_interval_sec", config.flushIntervalSec())
        .field("max_optimization_threads", threads(config.maxOptimizationThreads()))
        .field("prevent_unoptimized", config.preventUnoptimized());
  }

  private static @Nullable Long threads(@Nullable OptimizationThreads threads) {
    return threads instanceof OptimizationThreads.Fixed(var number) ? number : null;
  }

  private static void quantization(QuantizationConfig config, JsonObjectWriter members)
      throws IOException {
    members.object(
        "quantization_config",
        choice -> {
          switch (config) {
            case QuantizationConfig.Scalar scalar ->
                choice.object(
                    "scalar",
                    given ->
                        given
                            .field("type", "int8")
                            .optional("quantile", scalar.quantile())
                            .optional("always_ram", scalar.alwaysRam())
                            .optional("memory", scalar.memory()));
            case QuantizationConfig.Product product ->
                choice.object(
                    "product",
                    given ->
                        given
                            .field("compression", product.compression())
                            .optional("always_ram", product.alwaysRam())
                            .optional("memory", product.memory()));
            case QuantizationConfig.Binary binary ->
                choice.object(
                    "binary",
                    given ->
                        given
                            .optional("always_ram", binary.alwaysRam())
                            .optional("memory", binary.memory())
                            .optional("encoding", binary.encoding())
                            .optional("query_encoding", binary.queryEncoding()));
            case QuantizationConfig.Turbo turbo ->
                choice.object(
                    "turbo",
                    given ->
                        given
                            .optional("always_ram", turbo.alwaysRam())
                            .optional("memory", turbo.memory())
                            .optional("bits", turbo.bits()));
          }
        });
  }

  private static void strictMode(StrictModeConfig config, JsonObjectWriter members)
      throws IOException {
    members.object(
        "strict_mode_config",
        given -> {
          given
              .optional("enabled", config.enabled())
              .optional("max_query_limit", config.maxQueryLimit())
              .optional("max_timeout", config.maxTimeout())
              .optional("unindexed_filtering_retrieve", config.unindexedFilteringRetrieve())
              .optional("unindexed_filtering_update", config.unindexedFilteringUpdate())
              .optional("search_max_hnsw_ef", config.searchMaxHnswEf())
              .optional("search_allow_exact", config.searchAllowExact())
              .optional("search_max_oversampling", config.searchMaxOversampling())
              .optional("upsert_max_batchsize", config.upsertMaxBatchsize())
              .optional("search_max_batchsize", config.searchMaxBatchsize())
              .optional("max_collection_vector_size_bytes", config.maxCollectionVectorSizeBytes())
              .optional("read_rate_limit", config.readRateLimit())
              .optional("write_rate_limit", config.writeRateLimit())
              .optional("max_collection_payload_size_bytes", config.maxCollectionPayloadSizeBytes())
              .optional("max_points_count", config.maxPointsCount())
              .optional("filter_max_conditions", config.filterMaxConditions())
              .optional("condition_max_size", config.conditionMaxSize());
          limits(given, "multivector_config", "max_vectors", config.multivectorMaxVectors());
          limits(given, "sparse_config", "max_length", config.sparseMaxLength());
          given
              .optional("max_payload_index_count", config.maxPayloadIndexCount())
              .optional("max_resident_memory_percent", config.maxResidentMemoryPercent())
              .optional("require_tenant_filter", config.requireTenantFilter());
        });
  }

  private static void limits(
      JsonObjectWriter members, String name, String member, @Nullable Map<String, Long> limits)
      throws IOException {
    if (limits != null) {
      members.object(
          name,
          named -> {
            for (var limit : limits.entrySet()) {
              named.object(limit.getKey(), one -> one.field(member, limit.getValue()));
            }
          });
    }
  }
}
