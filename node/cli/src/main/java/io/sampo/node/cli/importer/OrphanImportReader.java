package io.sampo.node.cli.importer;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.cluster.data.custody.CopyRecords;
import io.sampo.cluster.data.hosting.CollectionInfoFileWriter;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.hosting.ShardKeyMapping;
import io.sampo.cluster.data.salvage.ReplicaCopies;
import io.sampo.http.json.request.QdrantJsonReader;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.salvage.Inventory;
import io.sampo.storage.salvage.Losses;
import io.sampo.storage.salvage.Remains;
import io.sampo.storage.salvage.RemnantMerger;
import io.sampo.storage.salvage.ShardBuilder;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.PayloadIndexBuilder;
import io.sampo.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;

/**
 * Opens the shards in a collection's folder, such as one in a peer's {@code orphans/}, as the
 * source of an import. The files that describe their collection may be missing or belong to a later
 * one, so they count only if they fit the shards. Of a damaged shard, it takes the intact points.
 */
final class OrphanImportReader {
  private OrphanImportReader() {}

  static boolean canOpen(Path folder) {
    return !shards(folder).isEmpty();
  }

  private static List<Path> shards(Path folder) {
    return ShardFolders.shardsIn(folder).stream()
        .filter(shard ->
            LocalDisk.INSTANCE.exists(shard.resolve(ShardSnapshotFileEntry.MANIFEST))
                || hasSegments(shard))
        .toList();
  }

  private static boolean hasSegments(Path shard) {
    return LocalDisk.INSTANCE.list(shard).stream().anyMatch(SegmentFiles::isSegment);
  }

  /** Opens copies of the shards; {@code onClose} receives the actions that close them. */
  static FileImportSource.Content open(
      Path folder, Path scratch, Consumer<String> onWarning, Consumer<Runnable> onClose)
      throws IOException {
    Files.createDirectories(scratch);
    var shards = new TreeMap<Integer, Path>();
    shards(folder).forEach(shard -> shards.put(ShardFolders.shardOf(shard).value(), shard));
    var schema = shards.values().stream().flatMap(shard -> schema(shard).stream()).findFirst();
    var indexes = new TreeMap<String, FieldSchema>();
    schema.ifPresent(
        known -> known.indexes().forEach((field, index) -> indexes.put(field.text(), index)));
    var keys = keys(shards);
    var vectors = schema.map(ShardSchema::vectors);
    var config =
        read(folder.resolve(CollectionInfoFileWriter.CONFIG))
            .flatMap(stored -> config(stored, !keys.isEmpty()))
            .filter(stored -> vectors.stream().allMatch(VectorShape.of(stored.params())::equals))
            .or(() -> vectors.flatMap(known -> config(minimalConfig(known), !keys.isEmpty())))
            .orElseThrow(() -> new IOException("the shards have invalid vectors"));
    var copies = new TreeMap<Integer, Path>();
    for (var shard : shards.entrySet()) {
      var copy = scratch.resolve(shard.getKey().toString());
      copies.put(shard.getKey(), copy);
      if (Remains.findDamage(LocalDisk.INSTANCE, shard.getValue()).isPresent()) {
        onWarning.accept(describe(shard.getValue(), rebuild(shard.getValue(), copy, config)));
      } else if (ReplicaCopies.hasSavedWal(LocalDisk.INSTANCE, shard.getValue())) {
        rebuild(shard.getValue(), copy, config);
      } else {
        PathUtils.copyDirectory(shard.getValue(), copy);
      }
    }
    var collection =
        new FileBackedCollection(
            ShardFolders.collectionIn(folder),
            SampoSnapshotImportReader.json(config),
            SampoSnapshotImportReader.json(indexes),
            keys,
            SampoSnapshotImportReader.open(copies, config, onClose),
            true);
    return new FileImportSource.Content(List.of(collection), Optional.empty());
  }

  /** Writes a shard's intact points and its unflushed operations to another folder. */
  private static Losses rebuild(Path shard, Path to, CollectionConfig config) {
    try (var remains = Remains.open(LocalDisk.INSTANCE, shard, config);
        var builder = new ShardBuilder(SampoSnapshotImportReader.engines().open(to, config), 0)) {
      var losses =
          new RemnantMerger(List.of(RemnantMerger.Source.of(remains)), _ -> false)
              .merge(builder::add);
      ReplicaCopies.replaySavedWal(LocalDisk.INSTANCE, shard, builder);
      builder.finish(new byte[0]);
      return losses;
    }
  }

  private static String describe(Path shard, Losses losses) {
    var unnamed = losses.unnamed();
    return "%s is damaged. Intact points: %d. Lost: %s. Lost with their ids: %s. Left out as uncertain: %s"
        .formatted(
            shard,
            losses.saved(),
            describe(losses.lost()),
            unnamed.isPresent() ? unnamed.getAsLong() : "unknown",
            describe(losses.uncertain()));
  }

  private static String describe(Losses.Ids ids) {
    return ids.count() == 0 ? "0" : ids.count() + " " + ids.first();
  }

  private static Optional<ShardSchema> schema(Path shard) {
    return Inventory.readManifest(LocalDisk.INSTANCE, shard)
        .map(manifest ->
            new ShardSchema(
                manifest.schema().shapes(),
                manifest.schema().versions(),
                PayloadIndexBuilder.schemas(manifest.indexes())));
  }

  /**
   * Returns the shard keys of these shards, or none unless each has one. A shard's own record
   * counts first, because the collection may have given its number to another key since.
   */
  private static Map<ShardKey, List<Integer>> keys(Map<Integer, Path> shards) {
    var keys = new LinkedHashMap<ShardKey, List<Integer>>();
    for (var shard : shards.entrySet()) {
      var key =
          CopyRecords.keyIn(LocalDisk.INSTANCE, shard.getValue())
              .or(() -> ShardKeyMapping.keyOf(LocalDisk.INSTANCE, shard.getValue()));
      if (key.isEmpty()) {
        return Map.of();
      }
      keys.computeIfAbsent(key.get(), _ -> new ArrayList<>()).add(shard.getKey());
    }
    return keys;
  }

  /** The file is written without a sync, so it may be torn, which gives a missing node. */
  private static Optional<JsonNode> read(Path file) throws IOException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    return Optional.of(JsonMappers.treeOrMissing(Files.readAllBytes(file)));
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
