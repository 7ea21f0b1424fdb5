package io.sampo.http.json.response;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.StrictModeConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.WalConfig;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a collection's configuration as Qdrant does: values that the user set are echoed, and some
 * fields are written even when unset.
 */
public final class CollectionConfigWriter {
  private record Scalar(String type, @JsonUnwrapped QuantizationConfig.Scalar settings) {}

  /** The settings of turbo quantization, in the order of Qdrant's response. */
  private record Turbo(
      @Nullable Boolean alwaysRam,
      @Nullable Memory memory,
      QuantizationConfig.@Nullable Bits bits) {}

  private CollectionConfigWriter() {}

  /** Returns the configuration as a JSON object. */
  public static byte[] bytes(CollectionConfig config) {
    JsonValueWriter body = out -> JsonObjectWriter.object(out, all -> write(config, all));
    return body.toBytes();
  }

  /**
   * Writes a collection's configuration for telemetry. The rescoring strategy is written even if it
   * is unset, because clients require the field.
   */
  static void telemetry(CollectionConfig config, JsonObjectWriter members) throws IOException {
    write(config, Objects.requireNonNullElse(config.rescoring(), RescoringStrategy.AUTO), members);
  }

  static void write(CollectionConfig config, JsonObjectWriter members) throws IOException {
    write(config, config.rescoring(), members);
  }

  private static void write(
      CollectionConfig config, @Nullable RescoringStrategy rescoring, JsonObjectWriter members)
      throws IOException {
    members
        .object("params", config.params(), CollectionConfigWriter::params)
        .object("hnsw_config", config.hnsw(), CollectionConfigWriter::hnsw)
        .object("optimizer_config", config.optimizers(), CollectionConfigWriter::optimizers)
        .object("wal_config", config.wal(), CollectionConfigWriter::wal)
        .field("quantization_config", quantization(config.quantization()))
        .optional("strict_mode_config", config.strictMode(), CollectionConfigWriter::strictMode);
    if (config.metadata() != null) {
      members.out().writeFieldName("metadata");
      Payloads.toJson(Payloads.encode(config.metadata()), members.out());
    }
    members.optional("rescoring_strategy", rescoring);
  }

  static void params(CollectionParams params, JsonObjectWriter members) throws IOException {
    var vectors = params.vectors();
    if (vectors.single()) {
      members.object("vectors", one -> vector(vectors.byName().values().iterator().next(), one));
    } else {
      members.map("vectors", vectors.byName(), CollectionConfigWriter::vector);
    }
    members
        .field("shard_number", params.shardNumber())
        .optional("sharding_method", params.shardingMethod())
        .field("replication_factor", params.replicationFactor())
        .field("write_consistency_factor", params.writeConsistencyFactor())
        .optional("read_fan_out_factor", params.readFanOutFactor())
        .optional("read_fan_out_delay_ms", params.readFanOutDelayMs())
        .field("on_disk_payload", params.onDiskPayload())
        .optional("payload", params.payloadMemory(), (memory, one) -> one.field("memory", memory))
        .optional("id_tracker", params.idTracker(), (memory, one) -> one.field("memory", memory))
        .optional(
            "sparse_vectors", params.sparseVectors().isEmpty() ? null : params.sparseVectors());
  }

  private static void vector(VectorParams vector, JsonObjectWriter members) throws IOException {
    members
        .field("size", vector.size())
        .field("distance", vector.distance())
        .optional("hnsw_config", vector.hnswConfig())
        .optional("quantization_config", quantization(vector.quantizationConfig()))
        .optional("on_disk", vector.onDisk())
        .optional("memory", vector.memory())
        .optional("datatype", vector.datatype())
        .optional(
            "multivector_config", vector.multivector() ? Map.of("comparator", "max_sim") : null);
  }

  private static void hnsw(HnswConfig hnsw, JsonObjectWriter members) throws IOException {
    members
        .field("m", hnsw.m())
        .field("ef_construct", hnsw.efConstruct())
        .field("full_scan_threshold", hnsw.fullScanThreshold())
        .field("max_indexing_threads", hnsw.maxIndexingThreads())
        .field("on_disk", hnsw.onDisk())
        .optional("payload_m", hnsw.payloadM())
        .optional("inline_storage", hnsw.inlineStorage())
        .optional("memory", hnsw.memory())
        .optional("indexing_algorithm", hnsw.indexingAlgorithm())
        .optional("indexing_effort", hnsw.indexingEffort());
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

  private static void wal(WalConfig wal, JsonObjectWriter members) throws IOException {
    members
        .field("wal_capacity_mb", wal.walCapacityMb())
        .field("wal_segments_ahead", wal.walSegmentsAhead())
        .field("wal_retain_closed", wal.walRetainClosed());
  }

  private static @Nullable Map<String, Record> quantization(@Nullable QuantizationConfig config) {
    return switch (config) {
      case null -> null;
      case QuantizationConfig.Scalar scalar -> Map.of("scalar", new Scalar("int8", scalar));
      case QuantizationConfig.Product product -> Map.of("product", product);
      case QuantizationConfig.Binary binary -> Map.of("binary", binary);
      case QuantizationConfig.Turbo(var bits, var alwaysRam, var memory) ->
          Map.of("turbo", new Turbo(alwaysRam, memory, bits));
    };
  }

  private static void strictMode(StrictModeConfig config, JsonObjectWriter members)
      throws IOException {
    members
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
    limits(members, "multivector_config", "max_vectors", config.multivectorMaxVectors());
    limits(members, "sparse_config", "max_length", config.sparseMaxLength());
    members
        .optional("max_payload_index_count", config.maxPayloadIndexCount())
        .optional("max_resident_memory_percent", config.maxResidentMemoryPercent())
        .optional("require_tenant_filter", config.requireTenantFilter());
  }

  private static void limits(
      JsonObjectWriter members, String name, String member, @Nullable Map<String, Long> limits)
      throws IOException {
    if (limits != null) {
      members.map(name, limits, (limit, one) -> one.field(member, limit));
    }
  }
}
