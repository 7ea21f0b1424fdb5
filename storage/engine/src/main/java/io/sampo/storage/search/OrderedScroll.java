package io.sampo.storage.search;

import io.sampo.storage.filter.FilterAccess;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Implements {@code order_by}: merges the matching rows of several segments in the order of a
 * payload field. Not thread-safe.
 */
final class OrderedScroll {
  private static final int CHECK_EVERY = 1 << 12;

  /** Heap cost of buffering one row while resolving a tie. */
  private static final long TIE_BYTES = 32;

  private final OrderBy order;
  private final int limit;
  private final Deadline deadline;
  private final Comparator<OrderValue> values;
  private final List<OrderedCursor> cursors = new ArrayList<>();

  OrderedScroll(
      List<SegmentView> views,
      OrderBy order,
      Filter filter,
      int limit,
      Deadline deadline,
      UsageCounter tally) {
    this.order = order;
    this.limit = limit;
    this.deadline = deadline;
    var ascending = order.direction() == OrderBy.Direction.ASC;
    values = ascending ? OrderedScroll::compare : (a, b) -> compare(b, a);
    var matches =
        views.stream()
            .map(view ->
                new FilterMatchingRows(
                    view, FilterPlan.of(filter, view, FilterAccess.BEST_ROWS, deadline), tally))
            .toList();
    double visitedShare =
        Math.min(
            1,
            limit / (1.0 + matches.stream().mapToLong(FilterMatchingRows::candidateCount).sum()));
    for (int i = 0; i < views.size(); i++) {
      for (var part : BaseOrDeltaPayloadIndex.forRead(views.get(i), order.key(), deadline, tally)) {
        var cursor = new OrderedCursor(part, order, matches.get(i), visitedShare, deadline, tally);
        if (cursor.advance()) {
          cursors.add(cursor);
        }
      }
    }
  }

  /** Compares two values of the same index, which have the same numeric type. */
  private static int compare(OrderValue a, OrderValue b) {
    return a instanceof OrderValue.Int(var one) && b instanceof OrderValue.Int(var other)
        ? Long.compare(one, other)
        : Double.compare(a.asDouble(), b.asDouble());
  }

  /** Returns the first {@code limit} points. Ties are ordered by id, in the scroll's direction. */
  List<PointRecord> read(PointReader reader) {
    var records = new ArrayList<PointRecord>();
    while (records.size() < limit && !cursors.isEmpty()) {
      var value = cursors.stream().map(OrderedCursor::value).min(values).orElseThrow();
      for (var hit : withValue(value, limit - records.size())) {
        records.add(reader.record(hit.view(), hit.row(), value));
      }
    }
    return records;
  }

  /** Consumes all rows with this value and returns the first {@code limit} of them by id. */
  private List<Hit> withValue(OrderValue value, int limit) {
    var byId = order.direction() == OrderBy.Direction.ASC ? Hit.BY_ID : Hit.BY_ID.reversed();
    var hits = new ArrayList<Hit>();
    int reserved = 0;
    for (var cursor : List.copyOf(cursors)) {
      var more = true;
      while (more && compare(cursor.value(), value) == 0) {
        if (hits.size() >= reserved + CHECK_EVERY) {
          deadline.memory().grow(CHECK_EVERY * TIE_BYTES);
          reserved += CHECK_EVERY;
        }
        hits.add(new Hit(cursor.view(), cursor.row()));
        if (hits.size() >= 2L * limit + CHECK_EVERY) {
          keepFirst(hits, byId, limit);
        }
        more = cursor.advance();
      }
      if (!more) {
        cursors.remove(cursor);
      }
    }
    keepFirst(hits, byId, limit);
    deadline.memory().shrink(reserved * TIE_BYTES);
    return hits;
  }

  private static void keepFirst(List<Hit> hits, Comparator<Hit> order, int limit) {
    hits.sort(order);
    hits.subList(Math.min(limit, hits.size()), hits.size()).clear();
  }

  private record Hit(SegmentView view, int row) {
    static final Comparator<Hit> BY_ID =
        (a, b) -> a.view.segment().rows().compareIds(a.row, b.view.segment().rows(), b.row);
  }
}
