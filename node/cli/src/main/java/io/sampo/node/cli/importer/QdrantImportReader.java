package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.http.json.request.QdrantJsonReader;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.qdrant.QdrantShard;
import io.sampo.storage.qdrant.QdrantShardPointReader;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Opens a Qdrant snapshot or storage folder as the source of an import. */
final class QdrantImportReader {
  /**
   * Matches the suffix after the collection name in a snapshot's file name: the peer or shard id,
   * the timestamp and the file extension.
   */
  private static final Pattern NAME_SUFFIX =
      Pattern.compile("(?<=.)((-shard)?-\\d+-\\d{4}(-\\d\\d){5})?(\\.snapshot|\\.tar)?(\\.gz)?$");

  private QdrantImportReader() {}

  /**
   * Opens a Qdrant snapshot or storage folder. Cleanup actions are passed to {@code onClose}, and
   * the caller must run them in reverse order.
   */
  static FileImportSource.Content open(
      Path path,
      List<String> requested,
      Path scratch,
      Consumer<String> onWarning,
      Consumer<Runnable> onClose)
      throws BadSnapshotException {
    var budget = new MemoryBudget(Runtime.getRuntime().maxMemory() / 2, MemoryBudget.MAX_WAIT);
    var data =
        QdrantStorageReader.open(
            path,
            requested,
            scratch,
            QdrantJsonReader.INSTANCE,
            budget.open(MemoryBudget.Use.REQUEST));
    onClose.accept(data::close);
    data.warnings().forEach(onWarning);
    var collections = new ArrayList<FileBackedCollection>();
    for (var collection : data.collections()) {
      var indexes = new TreeMap<String, JsonNode>();
      PointJsonCodec.asParsed(collection.indexes()).forEachEntry(indexes::put);
      var shards = new TreeMap<Integer, FileBackedShard>();
      collection.shards().forEach(shard -> shards.put(shard.id(), new LazyShard(shard, onClose)));
      collections.add(
          new FileBackedCollection(
              collection.name().isEmpty() ? collectionName(path) : collection.name(),
              PointJsonCodec.asParsed(collection.config()),
              indexes,
              collection.shardKeys(),
              shards,
              data.kind() == QdrantStorageReader.Kind.SHARD
                  || !collection.missingShards().isEmpty()));
    }
    return new FileImportSource.Content(
        collections,
        Optional.of(data.aliases()).filter(_ -> data.kind() == QdrantStorageReader.Kind.NODE));
  }

  /** Derives a collection's name from its path, because the files do not store the name. */
  private static String collectionName(Path path) {
    return NAME_SUFFIX.matcher(String.valueOf(path.getFileName())).replaceFirst("");
  }

  /** A shard that is opened on first use, so that only imported collections are loaded. */
  private static final class LazyShard implements FileBackedShard {
    private final QdrantShard shard;
    private final Consumer<Runnable> onClose;
    private @Nullable QdrantShardPointReader points;

    LazyShard(QdrantShard shard, Consumer<Runnable> onClose) {
      this.shard = shard;
      this.onClose = onClose;
    }

    private synchronized QdrantShardPointReader points() throws BadSnapshotException {
      if (points == null) {
        points = shard.open();
        onClose.accept(points::close);
      }
      return points;
    }

    @Override
    public List<PointId> ids(@Nullable PointId first, int limit) throws BadSnapshotException {
      var ids = new ArrayList<PointId>();
      scan(first, point -> ids.add(point.id()) && ids.size() < limit);
      return ids;
    }

    @Override
    public void read(NavigableSet<PointId> ids, Predicate<Point> visitor)
        throws BadSnapshotException {
      scan(
          ids.first(),
          point ->
              (!ids.contains(point.id()) || visitor.test(point))
                  && point.id().compareTo(ids.last()) < 0);
    }

    private void scan(@Nullable PointId first, Predicate<Point> visitor)
        throws BadSnapshotException {
      var cursor = points().from(first);
      var point = cursor.next();
      while (point != null && visitor.test(point)) {
        point = cursor.next();
      }
    }
  }
}
