package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.backup.restore.ExtractedSnapshot;
import io.sampo.cluster.data.hosting.TemporaryShardEngineFactory;
import io.sampo.http.json.response.CollectionConfigWriter;
import io.sampo.http.json.response.CollectionInfoWriter;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Opens a Sampo snapshot as the source of an import. */
final class SampoSnapshotImportReader {
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

  private SampoSnapshotImportReader() {}

  /** Extracts a snapshot; {@code onClose} receives the actions that close its shards. */
  static FileImportSource.Content open(Path path, Path scratch, Consumer<Runnable> onClose)
      throws BadSnapshotException, IOException {
    try (var archive = UnpackedSnapshot.open(path)) {
      var snapshot = ExtractedSnapshot.extract(archive, scratch);
      return new FileImportSource.Content(
          snapshot.collections().stream().map(entry -> open(entry, onClose)).toList(),
          snapshot.aliases());
    }
  }

  private static FileBackedCollection open(
      ExtractedSnapshot.Entry entry, Consumer<Runnable> onClose) {
    var keys = new LinkedHashMap<ShardKey, List<Integer>>();
    var content = entry.content();
    content.keys().forEach(key -> keys.put(key.key(), key.shards()));
    return new FileBackedCollection(
        content.name(),
        json(content.config()),
        json(content.indexes()),
        keys,
        open(entry.shards(), content.config(), onClose),
        entry.shards().size() != content.shardCount());
  }

  static TemporaryShardEngineFactory engines() {
    return new TemporaryShardEngineFactory(
        Runnable::run,
        InstantSource.system(),
        MemoryBudget.unlimited(),
        UUID::randomUUID,
        (_, _) -> {});
  }

  /** Opens shards in scratch folders, whose files may change. */
  static Map<Integer, FileBackedShard> open(
      Map<Integer, Path> folders, CollectionConfig config, Consumer<Runnable> onClose) {
    var engines = engines();
    var shards = new TreeMap<Integer, FileBackedShard>();
    folders.forEach((id, folder) -> {
      var engine = engines.open(folder, config);
      onClose.accept(engine::close);
      shards.put(id, new OpenShard(engine.view().stored()));
    });
    return shards;
  }

  static JsonNode json(CollectionConfig config) {
    return PointJsonCodec.tree(CollectionConfigWriter.bytes(config));
  }

  static Map<String, JsonNode> json(Map<String, FieldSchema> schemas) {
    var indexes = new TreeMap<String, JsonNode>();
    schemas.forEach((field, schema) ->
        indexes.put(
            field, PointJsonCodec.tree(CollectionInfoWriter.fieldSchema(schema).toBytes())));
    return indexes;
  }

  private record OpenShard(LocalShardReader view) implements FileBackedShard {
    @Override
    public List<PointId> ids(@Nullable PointId first, int limit) {
      var scroll =
          new ShardReadRequest.Scroll(
              first, limit, Filter.ALL, PayloadSelector.NONE, VectorSelector.NONE);
      return view.readSync(scroll, Deadline.in("import", READ_TIMEOUT)).stream()
          .map(PointRecord::id)
          .toList();
    }

    @Override
    public void read(NavigableSet<PointId> ids, Predicate<Point> visitor) {
      var deadline = Deadline.in("import", READ_TIMEOUT);
      for (var id : ids) {
        var retrieve =
            new ShardReadRequest.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.ALL);
        for (var found : view.readSync(retrieve, deadline)) {
          if (!visitor.test(
              new Point(
                  id,
                  Objects.requireNonNullElse(found.vectors(), Map.of()),
                  Objects.requireNonNullElse(found.payload(), Payload.EMPTY)))) {
            return;
          }
        }
      }
    }
  }
}
