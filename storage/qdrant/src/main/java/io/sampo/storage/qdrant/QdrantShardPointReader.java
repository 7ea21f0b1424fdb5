package io.sampo.storage.qdrant;

import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.qdrant.PointIdLocationTable.Mention;
import io.sampo.storage.qdrant.segment.PointIdMappingListener;
import io.sampo.storage.qdrant.segment.QdrantSegmentMetadata;
import io.sampo.storage.qdrant.segment.SegmentReader;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.qdrant.wal.WalDecoder;
import io.sampo.storage.qdrant.wal.WalFiles;
import io.sampo.storage.qdrant.wal.WalOperation;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The points that Qdrant would serve from a shard, in the order of their ids. For each point, the
 * newest copy is read from the segments and later WAL operations are applied to it. Points are
 * decoded one at a time, so damage may show only when a cursor reaches it. Thread-safe.
 */
public final class QdrantShardPointReader implements AutoCloseable {

  private final String path;
  private final ImportMemoryTracker heap;
  private final Arena arena = Arena.ofShared();

  // The id table refers to both lists by one index: segments first, then WAL operations.
  private final List<SegmentReader> segments = new ArrayList<>();
  private final List<WalOperation> operations = new ArrayList<>();

  /** Positions of the WAL operations that list no point ids, and so may affect any point. */
  private final BitSet unlisted = new BitSet();

  private final PointIdLocationTable table;

  QdrantShardPointReader(
      SourceFolder shard, QdrantCollectionSchema schema, QdrantReaderDependencies context) {
    this.path = shard.path();
    this.heap = new ImportMemoryTracker(context.memory());
    try {
      var states = QdrantSegmentMetadata.list(shard, heap);
      var entries = WalFiles.pending(shard, heap);
      var deletedAt = WalDecoder.vectorDeletions(entries);
      for (var state : states) {
        segments.add(new SegmentReader(state, schema.vectors(), deletedAt, heap));
      }
      for (var entry : entries) {
        operations.addAll(
            new WalDecoder(entry, schema.vectors(), deletedAt, schema::matcher).decode());
      }
      this.table = sortedMentions(context.scratchFiles().get());
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private PointIdLocationTable sortedMentions(Path scratch) {
    var count = new LongAdder();
    readSegmentIds(_ -> count.increment());
    operations.forEach(each -> count.add(each.ids() == null ? 0 : each.ids().size()));
    var mentions = new PointIdLocationTable(count.sum(), scratch, arena);
    readSegmentIds(mentions::add);
    for (int number = 0; number < operations.size(); number++) {
      var operation = operations.get(number);
      var ids = operation.ids();
      unlisted.set(number, ids == null);
      for (int i = 0; ids != null && i < ids.size(); i++) {
        mentions.add(new Mention(ids.get(i), segments.size() + number, i, operation.index()));
      }
    }
    mentions.sort();
    return mentions;
  }

  private void readSegmentIds(Consumer<Mention> mentions) {
    for (int i = 0; i < segments.size(); i++) {
      int source = i;
      segments
          .get(i)
          .readIds((id, row, version) -> mentions.accept(new Mention(id, source, row, version)));
    }
  }

  /** Returns a cursor that starts at an id, inclusive, or at the first point. */
  public Cursor from(@Nullable PointId first) {
    return new Cursor(first == null ? 0 : table.lowerBound(first));
  }

  /** Returns true if the shard has this point. */
  public boolean contains(PointId id) throws BadSnapshotException {
    return UnreadableQdrantDataException.checked(() -> new Cursor(table.lowerBound(id)).resolve(id))
        .isPresent();
  }

  @Override
  public void close() {
    heap.close();
    arena.close();
  }

  /** Iterates over the points of the sorted id table, on one thread at a time. */
  public final class Cursor {
    private static final int END = Integer.MAX_VALUE;

    private long at;

    private Cursor(long at) {
      this.at = at;
    }

    /** Returns the next point, or {@code null} at the end. */
    public @Nullable Point next() throws BadSnapshotException {
      return UnreadableQdrantDataException.checked(this::nextPoint).orElse(null);
    }

    private Optional<Point> nextPoint() {
      Optional<Point> point = Optional.empty();
      while (point.isEmpty() && at < table.size()) {
        point = resolve(table.id(at));
      }
      return point;
    }

    /**
     * Consumes all id table entries of a point. Returns the point after WAL replay, or empty if it
     * does not exist.
     */
    private Optional<Point> resolve(PointId id) {
      Mention newest = null;
      while (nextSource(id) < segments.size()) {
        var copy = liveRow(id, nextSource(id));
        if (copy != null && (newest == null || copy.version() >= newest.version())) {
          newest = copy;
        }
      }
      if (newest == null) {
        return replay(id, Optional.empty(), PointIdMappingListener.NO_VERSION);
      }
      var segment = segments.get(newest.source());
      if (newest.version() != PointIdMappingListener.NO_VERSION) {
        return replay(id, Optional.of(segment.read(id, newest.position())), newest.version());
      }
      if (nextSource(id) == END) {
        throw segment.damaged("point " + id + " has no version, and is not in the WAL");
      }
      return replay(id, Optional.empty(), PointIdMappingListener.NO_VERSION);
    }

    private @Nullable Mention liveRow(PointId id, int segment) {
      Mention live = null;
      while (nextSource(id) == segment) {
        var mention = table.get(at++);
        if (mention.position() != PointIdMappingListener.DELETED) {
          live = mention;
        } else if (live != null && live.version() <= mention.version()) {
          live = null;
        }
      }
      return live;
    }

    private Optional<Point> replay(PointId id, Optional<Point> stored, long version) {
      var point = stored;
      for (int number = nextOperation(id, 0);
          number < operations.size();
          number = nextOperation(id, number + 1)) {
        var operation = operations.get(number);
        boolean applies = operation.index() > version && operation.condition().test(point);
        if (applies && unlisted.get(number)) {
          point = operation.edit().apply(point, 0);
        }
        for (; nextSource(id) == segments.size() + number; at++) {
          point = applies ? operation.edit().apply(point, table.get(at).position()) : point;
        }
        point.ifPresent(
            now -> heap.borrow(path, 2 * ResultHeapSizeEstimator.of(now.payload(), now.vectors())));
      }
      return point;
    }

    /**
     * Returns the index of the next WAL operation that may affect this point. Such an operation
     * either lists the point's id or has no id list.
     */
    private int nextOperation(PointId id, int from) {
      int general = unlisted.nextSetBit(from);
      return Math.min(nextSource(id) - segments.size(), general < 0 ? END : general);
    }

    private int nextSource(PointId id) {
      return at < table.size() && table.id(at).equals(id) ? table.get(at).source() : END;
    }
  }
}
