package io.sampo.storage.qdrant;

import io.sampo.storage.qdrant.segment.QdrantSegmentMetadata;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.wal.WalDecoder;
import io.sampo.storage.qdrant.wal.WalEntry;
import io.sampo.storage.qdrant.wal.WalFiles;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reconstructs a shard's settings when the collection's are unavailable. Starts from the newest
 * segment or from Qdrant Edge's configuration file, then applies later WAL entries.
 */
final class ShardConfigReconstructor {
  /**
   * The minimum values that a server accepts for these settings. Qdrant Edge does not enforce them,
   * so its files may contain lower ones.
   */
  private static final Map<String, Long> MINIMUMS =
      Map.of("ef_construct", 4L, "full_scan_threshold", 10L, "vacuum_min_vector_number", 100L);

  private final ParsedJsonValue edge;
  private final Map<String, Object> dense = new TreeMap<>();
  private final Map<String, Object> sparse = new TreeMap<>();
  private final Map<String, ParsedJsonValue> indexes = new TreeMap<>();

  ShardConfigReconstructor(SourceFolder shard, ImportMemoryTracker heap) {
    var newest = QdrantSegmentMetadata.list(shard, heap).getLast();
    edge =
        shard
            .find("edge_config.json")
            .map(file -> ParsedJsonValue.json(file, heap))
            .orElse(new ParsedJsonValue(newest.config().path(), "", null));
    if (edge.isNull()) {
      newest.dense().forEach(this::addDense);
      newest.sparse().forEach((name, params) -> addSparse(name, params, params.get("index")));
    } else {
      edge.get("vectors").members().forEach(this::addDense);
      edge.get("sparse_vectors").members().forEach((name, its) -> addSparse(name, its, its));
    }
    indexes.putAll(newest.indexes(heap));
    WalFiles.pending(shard, heap).forEach(this::apply);
  }

  Map<String, ParsedJsonValue> indexes() {
    return indexes;
  }

  /** Returns the settings of a collection that consists of this shard. */
  ParsedJsonValue config() {
    var params = pick(edge, "on_disk_payload");
    params.put("shard_number", 1L);
    params.put("vectors", dense.size() == 1 ? dense.getOrDefault("", dense) : dense);
    putUnlessEmpty(params, "sparse_vectors", sparse);
    for (var part : List.of("payload", "id_tracker")) {
      var memory = edge.get(part + "_memory");
      putUnlessEmpty(params, part, memory.isNull() ? Map.of() : Map.of("memory", memory.text()));
    }
    var config = pick(edge, "quantization_config");
    config.put("params", params);
    putUnlessEmpty(config, "hnsw_config", tuning(edge.get("hnsw_config")));
    putUnlessEmpty(config, "optimizer_config", tuning(edge.get("optimizers")));
    return new ParsedJsonValue(edge.path(), "", config);
  }

  private void apply(WalEntry entry) {
    switch (entry.type()) {
      case "create_index" -> {
        var index = entry.body().retainedTree();
        if (!index.get("field_schema").isNull()) {
          indexes.put(index.get("field_name").text(), index.get("field_schema"));
        }
      }
      case "delete_index" -> indexes.remove(entry.body().retainedTree().text());
      case "create_vector_name" -> createVector(entry.body().retainedTree());
      case WalDecoder.DELETE_VECTOR_NAME -> {
        var name = entry.body().retainedTree().get("vector_name").text();
        dense.remove(name);
        sparse.remove(name);
      }
      default -> {} // changes only points
    }
  }

  private void createVector(ParsedJsonValue operation) {
    var name = operation.get("vector_name").text();
    var config = operation.get("config");
    if (dense.containsKey(name) || sparse.containsKey(name)) {
      return;
    }
    if (config.get("dense").isNull()) {
      addSparse(name, config.get("sparse"), config.get("sparse"));
    } else {
      addDense(name, config.get("dense"));
    }
  }

  private void addDense(String name, ParsedJsonValue params) {
    var vector = pick(params, "size", "distance", "datatype", "multivector_config");
    vector.putAll(pick(params, "quantization_config", "on_disk", "memory"));
    putUnlessEmpty(vector, "hnsw_config", tuning(params.get("hnsw_config")));
    dense.put(name, vector);
  }

  private void addSparse(String name, ParsedJsonValue params, ParsedJsonValue index) {
    var vector = pick(params, "modifier");
    putUnlessEmpty(
        vector, "index", pick(index, "full_scan_threshold", "on_disk", "memory", "datatype"));
    sparse.put(name, vector);
  }

  private static Map<String, Object> tuning(ParsedJsonValue section) {
    var values = pick(section, section.members().keySet().toArray(String[]::new));
    MINIMUMS.forEach((name, minimum) -> {
      if (values.get(name) instanceof Long value && value < minimum) {
        values.put(name, minimum);
      }
    });
    return values;
  }

  /** Copies the named members of a JSON object, skipping null ones. */
  private static Map<String, Object> pick(ParsedJsonValue from, String... names) {
    var picked = new LinkedHashMap<String, Object>();
    for (var name : names) {
      Optional.ofNullable(from.get(name).value()).ifPresent(value -> picked.put(name, value));
    }
    return picked;
  }

  private static void putUnlessEmpty(
      Map<String, Object> into, String name, Map<String, Object> members) {
    if (!members.isEmpty()) {
      into.put(name, members);
    }
  }
}
