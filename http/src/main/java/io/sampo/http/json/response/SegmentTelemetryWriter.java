package io.sampo.http.json.response;

import io.sampo.cluster.api.monitoring.TelemetryAnonymizationMode;
import io.sampo.http.json.JsonEnumNames;
import io.sampo.storage.shard.ShardStats.GraphStats;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.VectorStats;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes the per-segment part of the telemetry. */
final class SegmentTelemetryWriter {
  private final TelemetryAnonymizationMode anonymity;

  SegmentTelemetryWriter(TelemetryAnonymizationMode anonymity) {
    this.anonymity = anonymity;
  }

  /** Writes one segment of a local replica. */
  void write(String collection, int shard, SegmentStats segment, JsonObjectWriter members)
      throws IOException {
    members
        .object("info", info -> info(id(collection, shard, segment.number()), segment, info))
        .object("config", config -> config(segment, config));
    var out = members.out();
    out.writeArrayFieldStart("vector_index_searches");
    out.writeEndArray();
    out.writeArrayFieldStart("payload_field_indices");
    for (var index : segment.fieldIndexes().entrySet()) {
      JsonObjectWriter.object(
          out,
          one ->
              one.field("field_name", anonymity.name(index.getKey().text()))
                  .field("index_type", JsonEnumNames.of(index.getValue().schema().type()))
                  .field("points_values_count", anonymity.count(index.getValue().points()))
                  .field("points_count", anonymity.count(index.getValue().points())));
    }
    out.writeEndArray();
  }

  private void info(UUID id, SegmentStats segment, JsonObjectWriter members) throws IOException {
    long stored = segment.vectors().values().stream().mapToLong(each -> each.stored()).sum();
    long deleted = segment.vectors().values().stream().mapToLong(each -> each.deleted()).sum();
    long indexed = segment.vectors().values().stream().mapToLong(each -> each.indexed()).sum();
    long bytes = segment.vectors().values().stream().mapToLong(each -> each.bytes()).sum();
    members
        .field("uuid", id.toString())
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
        .object(
            "index_schema",
            schema -> {
              for (var index : segment.fieldIndexes().entrySet()) {
                schema.object(
                    anonymity.name(index.getKey().text()),
                    one ->
                        one.field("data_type", JsonEnumNames.of(index.getValue().schema().type()))
                            .field("points", anonymity.count(index.getValue().points())));
              }
            })
        .object(
            "vector_data",
            names -> {
              for (var vector : segment.vectors().entrySet()) {
                names.object(
                    anonymity.name(vector.getKey()),
                    one ->
                        one.field("num_vectors", anonymity.count(vector.getValue().stored()))
                            .field(
                                "num_indexed_vectors", anonymity.count(vector.getValue().indexed()))
                            .field(
                                "num_deleted_vectors",
                                anonymity.count(vector.getValue().deleted())));
              }
            });
  }

  private void config(SegmentStats segment, JsonObjectWriter members) throws IOException {
    members.object(
        "vector_data",
        names -> {
          for (var vector : vectors(segment, false)) {
            names.object(
                anonymity.name(vector.getKey()),
                one ->
                    one.field("size", vector.getValue().size())
                        .field("distance", vector.getValue().distance())
                        .field("storage_type", "ChunkedMmap")
                        .object("index", index -> index(vector.getValue().graph(), index))
                        .field("quantization_config", null));
          }
        });
    var sparse = vectors(segment, true);
    if (!sparse.isEmpty()) {
      members.object(
          "sparse_vector_data",
          names -> {
            for (var vector : sparse) {
              names.object(
                  anonymity.name(vector.getKey()), one -> sparse(segment.appendable(), one));
            }
          });
    }
    members.object("payload_storage_type", type -> type.field("type", "mmap"));
  }

  private static void sparse(boolean appendable, JsonObjectWriter members) throws IOException {
    members
        .object("index", index -> index.field("index_type", appendable ? "MutableRam" : "Mmap"))
        .field("storage_type", "mmap");
  }

  private static List<Map.Entry<String, VectorStats>> vectors(
      SegmentStats segment, boolean sparse) {
    return segment.vectors().entrySet().stream()
        .filter(vector -> vector.getValue().isSparse() == sparse)
        .toList();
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
