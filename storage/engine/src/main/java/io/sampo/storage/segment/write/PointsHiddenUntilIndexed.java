package io.sampo.storage.segment.write;

import io.sampo.storage.model.PointId;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles.Layout;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.write.WritableSegmentSet.Location;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Implements {@code prevent_unoptimized}: hides (defers) rows written to a segment that has
 * exceeded the indexing threshold but has no graph yet. Until the segment is merged, clients see
 * the point's last non-deferred version, if any. Not thread-safe.
 */
public final class PointsHiddenUntilIndexed {
  /**
   * Maps each point whose latest version is hidden until indexed to the older row that clients see
   * instead.
   */
  private final Map<PointId, Location> former = new HashMap<>();

  /** Number of live rows that are hidden from clients until indexed. */
  private long count;

  /**
   * Returns a size limit in bytes for each vector field. Once a segment's unindexed vectors exceed
   * it, new rows are hidden from clients. The limit is {@link Long#MAX_VALUE} if the field needs no
   * graph.
   */
  public static long[] limits(VectorIndexPolicy indexing, Layout layout) {
    var isOn = indexing.config().optimizers().hidesUnindexed() && indexing.indexingBytes() > 0;
    return layout.slots().stream()
        .mapToLong(field ->
            isOn && indexing.graph(field) != null ? indexing.indexingBytes() : Long.MAX_VALUE)
        .toArray();
  }

  public long count() {
    return count;
  }

  /**
   * Updates which version of a point clients see after {@code row} is appended, as new rows may be
   * hidden until indexed.
   *
   * @param old the live row that it replaces, or {@code null}
   */
  void added(Location row, @Nullable Location old) {
    if (!row.isDeferred() && count == 0) {
      return;
    }
    if (old != null && old.isDeferred()) {
      count(old, -1);
    }
    if (!row.isDeferred()) {
      hide(row.id());
      return;
    }
    count(row, 1);
    if (old != null && !old.isDeferred()) {
      show(row.id(), old);
    }
  }

  /** Records that a point's latest row was deleted without replacement. */
  void ended(Location row) {
    if (row.isDeferred()) {
      count(row, -1);
      hide(row.id());
    }
  }

  private void count(Location row, int more) {
    count += more;
    row.segment().seen().countDeferred(more);
  }

  private void show(PointId id, Location row) {
    hide(id);
    former.put(id, row);
    row.segment().seen().show(row.row());
  }

  private @Nullable Location hide(PointId id) {
    var row = former.remove(id);
    if (row != null) {
      row.segment().seen().hide(row.row());
    }
    return row;
  }

  /**
   * Returns, per segment, the superseded rows that a merge of {@code segments} must keep. Clients
   * still see these rows, because their newer versions are in other segments and are hidden until
   * indexed.
   */
  public Map<Segment, RoaringBitmap> replacedFromOutside(
      List<Segment> segments, WritableSegmentSet group) {
    var rows = new HashMap<Segment, RoaringBitmap>();
    former.forEach((id, row) -> {
      var latest = group.find(id);
      if (segments.contains(row.segment())
          && latest != null
          && !segments.contains(latest.segment())) {
        rows.computeIfAbsent(row.segment(), _ -> new RoaringBitmap()).add(row.row());
      }
    });
    return rows;
  }

  /**
   * Makes hidden, unindexed rows visible to clients after a merge has replaced their segments. If a
   * point has an even newer version that is still hidden, clients see the merged version.
   */
  void replaced(List<Segment> old, Segment rewritten, WritableSegmentSet group) {
    for (var segment : old) {
      count -= segment.seen().deferred();
    }
    var changed = new HashSet<>(former.keySet());
    if (count > 0) {
      var ended = rewritten.deleted();
      for (int index = 0; index < ended.count(); index++) {
        changed.add(rewritten.rows().id(ended.deletedRow(index)));
      }
    }
    for (var id : changed) {
      var before = hide(id);
      var latest = group.find(id);
      if (latest != null && latest.isDeferred()) {
        var seen = latestSeen(latest, group);
        if (seen == null && before != null) {
          seen =
              old.contains(before.segment())
                  ? new Location(rewritten, rewritten.ids().newest(id))
                  : before;
        }
        if (seen != null) {
          show(id, seen);
        }
      }
    }
  }

  /**
   * Returns the point's newest row, skipping rows that are hidden until indexed. Returns {@code
   * null} if there is none.
   */
  private static @Nullable Location latestSeen(Location latest, WritableSegmentSet group) {
    var row = latest;
    while (row != null && row.isDeferred()) {
      row = group.before(row);
    }
    return row;
  }

  /** Reveals all hidden rows, and stops hiding new ones in these segments. */
  public void release(List<Segment> segments) {
    segments.forEach(segment -> segment.seen().limit(new long[0]));
    reveal(segments);
  }

  /** Makes all rows that were hidden until indexed visible to clients. */
  public void reveal(List<Segment> segments) {
    segments.forEach(segment -> segment.seen().reveal());
    List.copyOf(former.keySet()).forEach(this::hide);
    count = 0;
  }
}
