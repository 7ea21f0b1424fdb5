package io.sampo.node.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.data.hosting.TemporaryEngineFactory;
import io.sampo.cluster.operations.snapshot.OfflineSnapshot;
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
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardView;
import io.sampo.storage.shard.ShardRead;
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
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Adapts Sampo's snapshots for an import. */
final class SampoSnapshotAdapter {
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(10);

  private SampoSnapshotAdapter() {}

  /** Extracts a snapshot; {@code onClose} receives the actions that close its shards. */
  static OfflineSourceContent open(Path path, Path scratch, Consumer<Runnable> onClose)
      throws BadSnapshotException, IOException {
    try (var archive = UnpackedSnapshot.open(path)) {
      var snapshot = OfflineSnapshot.extract(archive, scratch);
      return new OfflineSourceContent(
          snapshot.collections().stream().map(entry -> open(entry, onClose)).toList(),
          snapshot.aliases());
    }
  }

  private static OfflineCollection open(OfflineSnapshot.Entry entry, Consumer<Runnable> onClose) {
    var engines =
        new TemporaryEngineFactory(Runnable::run, InstantSource.system(), MemoryBudget.unlimited());
    var shards = new TreeMap<Integer, OfflineShard>();
    entry
        .shards()
        .forEach(
            (id, folder) -> {
              var engine = engines.open(folder, entry.config());
              onClose.accept(engine::close);
              shards.put(id, new OpenShard(engine.view().stored()));
            });
    var indexes = new TreeMap<String, JsonNode>();
    entry
        .indexes()
        .forEach(
            (field, schema) ->
                indexes.put(
                    field, PointJson.tree(CollectionInfoWriter.fieldSchema(schema).toBytes())));
    var keys = new LinkedHashMap<ShardKey, List<Integer>>();
    entry.keys().forEach(key -> keys.put(key.key(), key.shards()));
    return new OfflineCollection(
        entry.name(),
        PointJson.tree(CollectionConfigWriter.bytes(entry.config())),
        indexes,
        keys,
        shards,
        !entry.complete());
  }

  private record OpenShard(LocalShardView view) implements OfflineShard {
    @Override
    public List<PointId> ids(@Nullable PointId first, int limit) {
      var scroll =
          new ShardRead.Scroll(first, limit, Filter.ALL, PayloadSelector.NONE, VectorSelector.NONE);
      return view.readSync(scroll, Deadline.in("import", READ_TIMEOUT)).stream()
          .map(PointRecord::id)
          .toList();
    }

    @Override
    public void read(NavigableSet<PointId> ids, Predicate<Point> visitor) {
      var deadline = Deadline.in("import", READ_TIMEOUT);
      for (var id : ids) {
        var retrieve = new ShardRead.Retrieve(List.of(id), PayloadSelector.ALL, VectorSelector.ALL);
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
