package io.sampo.http.json.response;

import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.shard.ShardStats.FieldIndexStats;
import io.sampo.storage.shard.ShardStats.GraphStats;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.VectorStats;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes the per-segment part of the telemetry. */
record SegmentTelemetryWriter(String collection, int shard, TelemetryAnonymizationMode anonymity) {

  /** Writes one segment of a local replica. */
  void write(SegmentStats segment, JsonObjectWriter members) throws IOException {
    members
        .object("info", segment, this::info)
        .object("config", segment, this::config)
        .field("vector_index_searches", List.of())
        .array(
            "payload_field_indices",
            segment.fieldIndexes().entrySet(),
            (index, one) ->
                one.field("field_name", name(index.getKey()))
                    .field("index_type", index.getValue().schema().type())
                    .field("points_values_count", anonymity.count(index.getValue().points()))
                    .field("points_count", anonymity.count(index.getValue().points())));
  }

  private void info(SegmentStats segment, JsonObjectWriter members) throws IOException {
    long stored = segment.vectors().values().stream().mapToLong(each -> each.stored()).sum();
    long deleted = segment.vectors().values().stream().mapToLong(each -> each.deleted()).sum();
    long indexed = segment.vectors().values().stream().mapToLong(each -> each.indexed()).sum();
    long bytes = segment.vectors().values().stream().mapToLong(each -> each.bytes()).sum();
    members
        .field("uuid", id(collection, shard, segment.number()))
        .field("segment_type", indexed > 0 ? "indexed" : "plain")
        .field("num_vectors", anonymity.count(stored))
        .field("num_points", anonymity.count(segment.points()))
        .field("num_deferred_points", anonymity.count(segment.deferredPoints()))
        .field("num_deleted_deferred_points", anonymity.count(segment.deletedDeferredPoints()))
        .field("num_indexed_vectors", anonymity.count(indexed))
        .field("num_deleted_vectors", anonymity.count(deleted))
        .field("vectors_size_bytes", anonymity.count(bytes))
        .field("payloads_size_bytes", anonymity.count(segment.payloadBytes()))
        .field("ram_usage_bytes", 0)
        .field("disk_usage_bytes", anonymity.count(segment.diskBytes()))
        .field("is_appendable", segment.appendable())
        .map("index_schema", segment.fieldIndexes(), this::name, this::fieldIndex)
        .map("vector_data", segment.vectors(), anonymity::name, this::counts);
  }

  private String name(JsonPath field) {
    return anonymity.name(field.text());
  }

  private void fieldIndex(FieldIndexStats index, JsonObjectWriter members) throws IOException {
    members
        .field("data_type", index.schema().type())
        .field("points", anonymity.count(index.points()));
  }

  private void counts(VectorStats vector, JsonObjectWriter members) throws IOException {
    members
        .field("num_vectors", anonymity.count(vector.stored()))
        .field("num_indexed_vectors", anonymity.count(vector.indexed()))
        .field("num_deleted_vectors", anonymity.count(vector.deleted()));
  }

  private void config(SegmentStats segment, JsonObjectWriter members) throws IOException {
    members.map(
        "vector_data", vectors(segment, false), anonymity::name, SegmentTelemetryWriter::dense);
    var sparse = vectors(segment, true);
    if (!sparse.isEmpty()) {
      members.map(
          "sparse_vector_data",
          sparse,
          anonymity::name,
          (_, one) -> sparse(segment.appendable(), one));
    }
    members.field("payload_storage_type", Map.of("type", "mmap"));
  }

  private static void dense(VectorStats vector, JsonObjectWriter members) throws IOException {
    members
        .field("size", vector.size())
        .field("distance", vector.distance())
        .field("storage_type", "ChunkedMmap")
        .object("index", index -> index(vector.graph(), index))
        .field("quantization_config", null);
  }

  private static void sparse(boolean appendable, JsonObjectWriter members) throws IOException {
    members
        .object("index", index -> index.field("index_type", appendable ? "MutableRam" : "Mmap"))
        .field("storage_type", "mmap");
  }

  private static Map<String, VectorStats> vectors(SegmentStats segment, boolean sparse) {
    var vectors = new LinkedHashMap<>(segment.vectors());
    vectors.values().removeIf(vector -> vector.isSparse() != sparse);
    return vectors;
  }

  private static void index(@Nullable GraphStats graph, JsonObjectWriter members)
      throws IOException {
    members
        .field("type", graph == null ? "plain" : "hnsw")
        .object(
            "options",
            options -> {
              if (graph != null) {
                options.field("m", graph.m()).field("ef_construct", graph.efConstruct());
              }
            });
  }

  /**
   * Derives a unique UUID for a segment from its collection, shard id and segment id. Clients
   * expect segments to be identified by UUIDs.
   */
  static UUID id(String collection, int shard, int segment) {
    var name = collection + '/' + shard + '/' + segment;
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }
}
