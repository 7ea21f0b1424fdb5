package io.sampo.storage.engine;

import io.sampo.storage.model.JsonPath;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.SparseFieldStorage;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.ShardStats.FieldIndexStats;
import io.sampo.storage.shard.ShardStats.GraphStats;
import io.sampo.storage.shard.ShardStats.SegmentStats;
import io.sampo.storage.shard.ShardStats.Tombstones;
import io.sampo.storage.shard.ShardStats.VectorStats;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Computes the statistics of a segment view. Thread-safe. */
public final class SegmentStatsCollector {
  private SegmentStatsCollector() {}

  static List<SegmentStats> read(ShardSearcher shard) {
    return IntStream.range(0, shard.segments().size())
        .mapToObj(i -> read(shard.segments().get(i), shard.seen().get(i).bound()))
        .toList();
  }

  private static SegmentStats read(SegmentView view, int firstDeferredRow) {
    long deferred = IntStream.range(firstDeferredRow, view.bound()).filter(view::isAlive).count();
    var segment = view.segment();
    return new SegmentStats(
        segment.number(),
        !segment.isSealed(),
        view.live(),
        view.bound() - view.live(),
        deferred,
        view.bound() - firstDeferredRow - deferred,
        vectors(view),
        view.payloads().bytes(),
        segment.diskBytes(),
        fieldIndexes(view));
  }

  static Tombstones tombstones(ShardSearcher shard) {
    var views = shard.tombstones();
    return new Tombstones(
        views.stream().mapToLong(SegmentView::live).sum(),
        views.stream().mapToLong(view -> view.segment().diskBytes()).sum());
  }

  /** Returns the number of indexed vectors, summed over all vector names. */
  public static long indexedVectors(List<SegmentView> views) {
    long indexed = 0;
    for (var view : views) {
      for (int slot : slots(view)) {
        var graph = graph(view, slot);
        if (graph != null) {
          indexed += graph.vectors();
        } else if (view.segment().vectors(slot) instanceof SparseFieldStorage) {
          indexed += of(view, slot).stored();
        }
      }
    }
    return indexed;
  }

  /** Returns the slots of the shard's vectors. A segment keeps deleted ones until it is merged. */
  private static List<Integer> slots(SegmentView view) {
    var slots = new ArrayList<Integer>();
    for (var field : view.schema().fields()) {
      int slot = view.slot(field);
      if (slot >= 0) {
        slots.add(slot);
      }
    }
    return slots;
  }

  /** Estimates the vector bytes of live points, assuming rows of equal size. */
  static long vectorBytes(SegmentView view) {
    long bytes = 0;
    for (int slot : slots(view)) {
      bytes += view.segment().vectors(slot).bytes();
    }
    return ofLive(view, bytes);
  }

  /** Estimates the payload bytes of live points, assuming rows of equal size. */
  static long payloadBytes(SegmentView view) {
    return ofLive(view, view.payloads().bytes());
  }

  private static long ofLive(SegmentView view, long bytes) {
    return view.bound() == 0 ? 0 : (long) ((double) bytes / view.bound() * view.live());
  }

  private static VectorStats indexed(SegmentView view, VectorField field, int slot) {
    var vectors = of(view, slot);
    var graph = graph(view, slot);
    if (graph != null) {
      return vectors.in(graph);
    }
    return view.isLeftOut(field, slot, view.bound()) ? vectors.leftOut() : vectors;
  }

  private static @Nullable GraphStats graph(SegmentView view, int slot) {
    var graph = view.segment().vectors(slot).graph();
    if (graph == null) {
      return null;
    }
    // Rows deleted after the build remain in the graph but are not counted.
    long indexed = Math.max(0, graph.linked() - (view.bound() - view.live()));
    return new GraphStats(indexed, graph.settings().m(), graph.settings().ef());
  }

  private static Map<String, VectorStats> vectors(SegmentView view) {
    var vectors = new HashMap<String, VectorStats>();
    for (var field : view.schema().fields()) {
      var slot = view.slot(field);
      vectors.put(
          field.name(),
          slot < 0
              ? new VectorStats(field.size(), field.distance(), 0, 0, 0)
              : indexed(view, field, slot));
    }
    return vectors;
  }

  /** Counts the live and deleted vectors of the vector field at index {@code slot}. */
  private static VectorStats of(SegmentView view, int slot) {
    var vectors = view.segment().vectors(slot);
    if (vectors.allHave(view.bound())) {
      return of(vectors, view.live(), view.bound() - view.live());
    }
    var segment = view.segment();
    IntPredicate hasVector = row -> segment.rows().hasVector(row, slot);
    long all =
        segment.isSealed() && view.bound() == segment.rowCount()
            ? vectors.count()
            : IntStream.range(0, view.bound()).filter(hasVector).count();
    long deleted = view.hiddenRows().stream().filter(hasVector).count();
    return of(vectors, all - deleted, deleted);
  }

  /** Estimates the live bytes from the average size of live and deleted vectors. */
  private static VectorStats of(VectorFieldStorage vectors, long stored, long deleted) {
    var field = vectors.field();
    long bytes = stored == 0 ? 0 : vectors.bytes() / (stored + deleted) * stored;
    return new VectorStats(field.size(), field.distance(), stored, deleted, bytes);
  }

  /** Counts, for each payload index, the live points with at least one value in it. */
  static Map<JsonPath, FieldIndexStats> fieldIndexes(SegmentView view) {
    var stats = new LinkedHashMap<JsonPath, FieldIndexStats>();
    var live = new LiveRows(view);
    view.indexes()
        .schemas()
        .forEach((field, schema) -> {
          long points = 0;
          for (var part : BaseOrDeltaPayloadIndex.of(view, field)) {
            points += part.pointsWithValue(field, live);
          }
          stats.put(field, new FieldIndexStats(schema, points));
        });
    return stats;
  }

  /** The visible rows of a view, which the first index that needs them finds for all. */
  private static final class LiveRows implements Supplier<RoaringBitmap> {
    private final SegmentView view;
    private @Nullable RoaringBitmap rows;

    LiveRows(SegmentView view) {
      this.view = view;
    }

    @Override
    public RoaringBitmap get() {
      if (rows == null) {
        rows = RoaringBitmap.flip(view.hiddenRows(), 0L, view.bound());
      }
      return rows;
    }
  }
}
