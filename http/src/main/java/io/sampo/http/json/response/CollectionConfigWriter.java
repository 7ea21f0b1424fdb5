package io.sampo.http.json.response;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RecordFields;
import io.sampo.storage.schema.RescoringStrategy;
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
        .object("optimizer_config", config.optimizers(), CollectionConfigWriter::allFields)
        .object("wal_config", config.wal(), CollectionConfigWriter::allFields)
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

  /** Of the unset fields, it writes those that have a default. */
  private static void hnsw(HnswConfig hnsw, JsonObjectWriter members) throws IOException {
    for (var field : RecordFields.of(HnswConfig.class)) {
      if (field.valueIn(hnsw) != null || field.valueIn(HnswConfig.DEFAULTS) != null) {
        members.field(field.name(), field.valueIn(hnsw));
      }
    }
  }

  private static void allFields(Record settings, JsonObjectWriter members) throws IOException {
    for (var field : RecordFields.of(settings.getClass())) {
      members.field(
          field.name(),
          switch (field.valueIn(settings)) {
            case OptimizationThreads.Fixed(var number) -> number;
            case OptimizationThreads.Auto _ -> null;
            case null -> null;
            case Object plain -> plain;
          });
    }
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
    for (var field : RecordFields.of(StrictModeConfig.class)) {
      switch (field.name()) {
        // Qdrant lists these two after the rate limits.
        case "max_collection_payload_size_bytes", "max_points_count" -> {}
        case "write_rate_limit" ->
            members
                .optional(field.name(), config.writeRateLimit())
                .optional(
                    "max_collection_payload_size_bytes", config.maxCollectionPayloadSizeBytes())
                .optional("max_points_count", config.maxPointsCount());
        case "multivector_max_vectors" ->
            limits(members, "multivector_config", "max_vectors", config.multivectorMaxVectors());
        case "sparse_max_length" ->
            limits(members, "sparse_config", "max_length", config.sparseMaxLength());
        default -> members.optional(field.name(), field.valueIn(config));
      }
    }
  }

  private static void limits(
      JsonObjectWriter members, String name, String member, @Nullable Map<String, Long> limits)
      throws IOException {
    if (limits != null) {
      members.map(name, limits, (limit, one) -> one.field(member, limit));
    }
  }
}
