package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.field.RangeIndexCursor;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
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
  private final Deadline deadline;
  private final Comparator<OrderValue> values;
  private final List<Cursor> cursors = new ArrayList<>();
  private int steps;

  OrderedScroll(
      List<SegmentView> views,
      OrderBy order,
      Filter filter,
      Deadline deadline,
      UsageCounter tally) {
    this.order = order;
    this.deadline = deadline;
    var ascending = order.direction() == OrderBy.Direction.ASC;
    values = ascending ? OrderedScroll::compare : (a, b) -> compare(b, a);
    for (var view : views) {
      var matching = new FilterMatchingRows(view, FilterPlan.of(filter, view, deadline), tally);
      for (var part : BaseOrDeltaPayloadIndex.forRead(view, order.key(), deadline, tally)) {
        var rows =
            part.indexes().ordered(order.key(), order.direction(), order.startFrom(), part.bound());
        if (rows == null) {
          throw new RejectedException(noIndex(order));
        }
        var cursor = new Cursor(part, rows, matching);
        if (cursor.advance()) {
          cursors.add(cursor);
        }
      }
    }
  }

  private static Rejection noIndex(OrderBy order) {
    return new Rejection.BadInput(
        "No range index for `order_by` key: `"
            + order.key().text()
            + "`. Please create one to use `order_by`. Check"
            + " https://qdrant.tech/documentation/concepts/indexing/#payload-index to see which"
            + " payload schemas support Range conditions");
  }

  /** Compares two values of the same index, which have the same numeric type. */
  private static int compare(OrderValue a, OrderValue b) {
    return a instanceof OrderValue.Int(var one) && b instanceof OrderValue.Int(var other)
        ? Long.compare(one, other)
        : Double.compare(real(a), real(b));
  }

  private static double real(OrderValue value) {
    return switch (value) {
      case OrderValue.Int(var number) -> (double) number;
      case OrderValue.Real(var number) -> number;
    };
  }

  /** Returns the first {@code limit} points. Ties are ordered by id, in the scroll's direction. */
  List<PointRecord> read(int limit, PointReader reader) {
    var records = new ArrayList<PointRecord>();
    while (records.size() < limit && !cursors.isEmpty()) {
      var value = cursors.stream().map(cursor -> cursor.rows.value()).min(values).orElseThrow();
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
      while (more && compare(cursor.rows.value(), value) == 0) {
        if (hits.size() >= reserved + CHECK_EVERY) {
          deadline.memory().grow(CHECK_EVERY * TIE_BYTES);
          reserved += CHECK_EVERY;
        }
        hits.add(new Hit(cursor.part.view(), cursor.part.row(cursor.rows.row())));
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

  /** Iterates over the matching rows of one payload index in value order. */
  private final class Cursor {
    private final BaseOrDeltaPayloadIndex part;
    private final RangeIndexCursor rows;
    private final FilterMatchingRows matching;

    Cursor(BaseOrDeltaPayloadIndex part, RangeIndexCursor rows, FilterMatchingRows matching) {
      this.part = part;
      this.rows = rows;
      this.matching = matching;
    }

    boolean advance() {
      while (rows.next()) {
        if ((steps++ & (CHECK_EVERY - 1)) == 0) {
          deadline.check();
        }
        if (part.matches(rows.row(), matching::matches)) {
          return true;
        }
      }
      return false;
    }
  }
}
