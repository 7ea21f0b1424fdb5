package io.sampo.http.json;

import io.sampo.cluster.telemetry.Anonymity;
import io.sampo.storage.shard.ShardFigures.GraphFigures;
import io.sampo.storage.shard.ShardFigures.SegmentFigures;
import io.sampo.storage.shard.ShardFigures.VectorFigures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes the per-segment part of the telemetry. */
final class SegmentTelemetryWriter {
  private final Anonymity anonymity;

  SegmentTelemetryWriter(Anonymity anonymity) {
    this.anonymity = anonymity;
  }

  /** Writes one segment of a local replica. */
  void write(String collection, int shard, SegmentFigures segment, Members members)
      throws IOException {
    members
        .object("info", info -> info(id(collection, shard, segment.number()), segment, info))
        .object("config", config -> config(segment, config));
    var out = members.out();
    out.writeArrayFieldStart("vector_index_searches");
    out.writeEndArray();
    out.writeArrayFieldStart("payload_field_indices");
    for (var index : segment.fieldIndexes().entrySet()) {
      Members.object(
          out,
          one ->
              one.always("field_name", anonymity.name(index.getKey().text()))
                  .always("index_type", Words.of(index.getValue().schema().type()))
                  .always("points_values_count", anonymity.count(index.getValue().points()))
                  .always("points_count", anonymity.count(index.getValue().points())));
    }
    out.writeEndArray();
  }

  private void info(UUID id, SegmentFigures segment, Members members) throws IOException {
    long stored = segment.vectors().values().stream().mapToLong(each -> each.stored()).sum();
    long deleted = segment.vectors().values().stream().mapToLong(each -> each.deleted()).sum();
    long indexed = segment.vectors().values().stream().mapToLong(each -> each.indexed()).sum();
    long bytes = segment.vectors().values().stream().mapToLong(each -> each.bytes()).sum();
    members
        .always("uuid", id.toString())
        .always("segment_type", indexed > 0 ? "indexed" : "plain")
        .always("num_vectors", anonymity.count(stored))
        .always("num_points", anonymity.count(segment.points()))
        .always("num_deferred_points", 0)
        .always("num_deleted_deferred_points", 0)
        .always("num_indexed_vectors", anonymity.count(indexed))
        .always("num_deleted_vectors", anonymity.count(deleted))
        .always("vectors_size_bytes", anonymity.count(bytes))
        .always("payloads_size_bytes", anonymity.count(segment.payloadBytes()))
        .always("ram_usage_bytes", 0)
        .always("disk_usage_bytes", anonymity.count(segment.diskBytes()))
        .always("is_appendable", segment.appendable())
        .object(
            "index_schema",
            schema -> {
              for (var index : segment.fieldIndexes().entrySet()) {
                schema.object(
                    anonymity.name(index.getKey().text()),
                    one ->
                        one.always("data_type", Words.of(index.getValue().schema().type()))
                            .always("points", anonymity.count(index.getValue().points())));
              }
            })
        .object(
            "vector_data",
            names -> {
              for (var vector : segment.vectors().entrySet()) {
                names.object(
                    anonymity.name(vector.getKey()),
                    one ->
                        one.always("num_vectors", anonymity.count(vector.getValue().stored()))
                            .always(
                                "num_indexed_vectors", anonymity.count(vector.getValue().indexed()))
                            .always(
                                "num_deleted_vectors",
                                anonymity.count(vector.getValue().deleted())));
              }
            });
  }

  private void config(SegmentFigures segment, Members members) throws IOException {
    members.object(
        "vector_data",
        names -> {
          for (var vector : vectors(segment, false)) {
            names.object(
                anonymity.name(vector.getKey()),
                one ->
                    one.always("size", vector.getValue().size())
                        .always("distance", vector.getValue().distance())
                        .always("storage_type", "ChunkedMmap")
                        .object("index", index -> index(vector.getValue().graph(), index))
                        .always("quantization_config", null));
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
    members.object("payload_storage_type", type -> type.always("type", "mmap"));
  }

  private static void sparse(boolean appendable, Members members) throws IOException {
    members
        .object("index", index -> index.always("index_type", appendable ? "MutableRam" : "Mmap"))
        .always("storage_type", "mmap");
  }

  private static List<Map.Entry<String, VectorFigures>> vectors(
      SegmentFigures segment, boolean sparse) {
    return segment.vectors().entrySet().stream()
        .filter(vector -> vector.getValue().isSparse() == sparse)
        .toList();
  }

  private static void index(@Nullable GraphFigures graph, Members members) throws IOException {
    members
        .always("type", graph == null ? "plain" : "hnsw")
        .object(
            "options",
            options -> {
              if (graph != null) {
                options.always("m", graph.m()).always("ef_construct", graph.efConstruct());
              }
            });
  }

  /** Derives the unique UUID that clients expect from a segment's collection, shard and number. */
  static UUID id(String collection, int shard, int segment) {
    var name = collection + '/' + shard + '/' + segment;
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }
}
