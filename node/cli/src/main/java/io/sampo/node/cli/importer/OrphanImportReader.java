package io.sampo.node.cli.importer;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.data.hosting.CollectionInfoFileWriter;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.http.json.request.QdrantJsonReader;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.engine.ClosedShard;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the shards in a folder of a peer's {@code orphans/} as the source of an import. The files
 * that describe their collection may be missing or belong to a later one, so they count only if
 * they fit the shards.
 */
final class OrphanImportReader {
  private OrphanImportReader() {}

  static boolean canOpen(Path folder) {
    return !shards(folder).isEmpty();
  }

  private static List<Path> shards(Path folder) {
    return ShardFolders.shardsIn(folder).stream()
        .filter(shard -> Files.exists(shard.resolve(ShardSnapshotFileEntry.MANIFEST)))
        .toList();
  }

  /** Opens copies of the shards; {@code onClose} receives the actions that close them. */
  static SourceCollectionsAndAliases open(Path folder, Path scratch, Consumer<Runnable> onClose)
      throws IOException {
    Files.createDirectories(scratch);
    var copies = new TreeMap<Integer, Path>();
    for (var shard : shards(folder)) {
      var id = ShardFolders.shardOf(shard);
      copies.put(id.value(), copy(shard, scratch.resolve(id.toString())));
    }
    var schema = new ClosedShard(LocalDisk.INSTANCE, copies.firstEntry().getValue()).readSchema();
    var indexes = new TreeMap<String, FieldSchema>();
    schema.indexes().forEach((field, index) -> indexes.put(field.text(), index));
    var keys = keys(folder, copies.keySet());
    var config =
        read(folder.resolve(CollectionInfoFileWriter.CONFIG))
            .flatMap(stored -> config(stored, !keys.isEmpty()))
            .filter(stored -> VectorShape.of(stored.params()).equals(schema.vectors()))
            .or(() -> config(minimalConfig(schema.vectors()), !keys.isEmpty()))
            .orElseThrow(() -> new IOException("the shards have invalid vectors"));
    var collection =
        new FileBackedCollection(
            ShardFolders.collectionIn(folder),
            SampoSnapshotImportReader.json(config),
            SampoSnapshotImportReader.json(indexes),
            keys,
            SampoSnapshotImportReader.open(copies, config, onClose),
            true);
    return new SourceCollectionsAndAliases(List.of(collection), Optional.empty());
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (var file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }

  /** Returns the shard keys of these shards, or none unless each has one. */
  private static Map<ShardKey, List<Integer>> keys(Path folder, Set<Integer> shards)
      throws IOException {
    var keys = new LinkedHashMap<ShardKey, List<Integer>>();
    read(folder.resolve(CollectionInfoFileWriter.KEY_MAPPING)).stream()
        .flatMap(JsonNode::valueStream)
        .forEach(entry -> {
          var ids = entry.path("shard_ids").valueStream().map(JsonNode::asInt).toList();
          var key = entry.path("key");
          if (ids.stream().anyMatch(shards::contains)) {
            keys.put(
                key.isNumber()
                    ? new ShardKey.Num(key.bigIntegerValue().longValue())
                    : new ShardKey.Name(key.asText()),
                ids);
          }
        });
    return keys.values().stream().flatMap(List::stream).toList().containsAll(shards)
        ? keys
        : Map.of();
  }

  /** Returns empty if the file is missing, or torn because it is written without a sync. */
  private static Optional<JsonNode> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(JsonMappers.PLAIN.readTree(Files.readAllBytes(file)));
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  private static Optional<CollectionConfig> config(JsonNode json, boolean isKeyed) {
    if (!(json.path("params") instanceof ObjectNode params)) {
      return Optional.empty();
    }
    params.put("sharding_method", isKeyed ? "custom" : "auto");
    try {
      Map<String, @Nullable Object> members =
          JsonMappers.PLAIN
              .readerFor(new TypeReference<Map<String, Object>>() {})
              .with(DeserializationFeature.USE_LONG_FOR_INTS)
              .readValue(json.toString());
      return Optional.of(QdrantJsonReader.INSTANCE.config(members));
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static JsonNode minimalConfig(Map<String, VectorShape> vectors) {
    var config = PointJsonCodec.object();
    var params = config.putObject("params");
    var named = params.putObject("vectors");
    vectors.forEach((name, shape) -> {
      switch (shape) {
        case VectorShape.Sparse _ -> params.withObjectProperty("sparse_vectors").putObject(name);
        case VectorShape.Dense dense
            when name.isEmpty()
                && vectors.values().stream().filter(VectorShape.Dense.class::isInstance).count()
                    == 1 ->
            describe(dense, named);
        case VectorShape.Dense dense -> describe(dense, named.putObject(name));
      }
    });
    return config;
  }

  private static void describe(VectorShape.Dense dense, ObjectNode json) {
    var distance = dense.distance().name();
    json.put("size", dense.size());
    json.put("distance", distance.charAt(0) + distance.substring(1).toLowerCase(Locale.ROOT));
    var datatype = dense.datatype();
    if (datatype != null) {
      json.put("datatype", datatype.name().toLowerCase(Locale.ROOT));
    }
    if (dense.multivector()) {
      json.putObject("multivector_config").put("comparator", "max_sim");
    }
  }
}
