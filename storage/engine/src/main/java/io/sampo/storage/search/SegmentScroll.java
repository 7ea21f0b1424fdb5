package io.sampo.storage.search;

import io.sampo.storage.filter.FilterAccess;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Iterates over the matching rows of several segments in id order. Not thread-safe. */
final class SegmentScroll {
  /**
   * Maximum fraction of a segment's rows that a filter may select to count as selective. Up to this
   * fraction, picking the lowest ids among the filter's candidates is cheaper than walking the
   * segment in id order.
   */
  private static final double SELECTIVE = 0.1;

  /**
   * Minimum page size used to estimate the cost of a scan in id order. Even for a small page, such
   * a scan may first have to sort the rows.
   */
  private static final int MIN_ASSUMED_PAGE = 256;

  private final Deadline deadline;
  private final UsageCounter tally;
  private final PriorityQueue<Cursor> next =
      new PriorityQueue<>(
          (a, b) -> a.view.segment().rows().compareIds(a.row, b.view.segment().rows(), b.row));

  /**
   * Opens a scroll.
   *
   * @param from the first id (inclusive), or {@code null} for the lowest
   * @param limit maximum number of rows that the caller will read
   */
  SegmentScroll(
      List<SegmentView> views,
      Filter filter,
      @Nullable PointId from,
      int limit,
      Deadline deadline,
      UsageCounter tally) {
    this.deadline = deadline;
    this.tally = tally;
    for (var view : views) {
      if (view.bound() > 0) {
        var cursor = cursor(view, filter, from, limit);
        if (cursor.advance()) {
          next.add(cursor);
        }
      }
    }
  }

  private Cursor cursor(SegmentView view, Filter filter, @Nullable PointId from, int limit) {
    var plan = FilterPlan.of(filter, view, FilterAccess.BEST_ROWS, deadline);
    var matching = new FilterMatchingRows(view, plan, tally);
    var candidates = matching.candidates();
    if (candidates != null && areFew(candidates.getLongCardinality(), view.bound(), limit)) {
      var page = lowest(view, matching, from, limit);
      return new Cursor(view, 0, page.size(), page::get, _ -> true);
    }
    var order = view.segment().order().upTo(view.bound());
    var place = from == null ? 0 : view.segment().order().place(order, from);
    IntPredicate matches =
        row -> {
          boolean isMatch = row < view.bound() && matching.matches(row);
          if (isMatch) {
            view.segment().rows().verify(row); // a wrong id could move the point out of its page
          }
          return isMatch;
        };
    return new Cursor(view, place, order.count(), order::row, matches);
  }

  /**
   * Returns true if the filter has so few candidate rows that checking all of them for each page is
   * cheapest. The alternative, a scan in id order, visits {@code rows / candidates} rows per match.
   */
  private static boolean areFew(long candidates, int rows, int limit) {
    return candidates <= SELECTIVE * rows
        && candidates * candidates <= (long) Math.max(limit, MIN_ASSUMED_PAGE) * rows;
  }

  private List<Integer> lowest(
      SegmentView view, FilterMatchingRows matching, @Nullable PointId from, int limit) {
    var rows = view.segment().rows();
    Comparator<Integer> byId = (a, b) -> rows.compareIds(a, rows, b);
    var best = new PriorityQueue<>(byId.reversed());
    matching.forEachCandidate(
        deadline,
        row -> {
          boolean entersPage =
              (from == null || rows.compareId(row, from) >= 0)
                  && (best.size() < limit
                      || (limit > 0 && rows.compareIds(row, rows, best.element()) < 0));
          // The filter comes last, because it may read the payload.
          if (entersPage && matching.candidateMatches(row)) {
            if (best.size() == limit) {
              best.remove();
            }
            best.add(row);
          }
        });
    var sorted = new ArrayList<>(best);
    sorted.sort(byId);
    return sorted;
  }

  /** Passes the next row to the visitor. Returns false at the end. */
  boolean next(Visitor visitor) {
    var cursor = next.poll();
    if (cursor == null) {
      return false;
    }
    visitor.visit(cursor.view, cursor.row);
    if (cursor.advance()) {
      next.add(cursor);
    }
    return true;
  }

  interface Visitor {
    void visit(SegmentView view, int row);
  }

  /** Iterates over the matches among a sequence of one segment's rows in id order. */
  private final class Cursor {
    private static final int CHECK_EVERY = 1 << 12;

    private final SegmentView view;
    private final int end;
    private final IntUnaryOperator rowAt;
    private final IntPredicate matches;
    private int place;
    private int row;

    Cursor(SegmentView view, int place, int end, IntUnaryOperator rowAt, IntPredicate matches) {
      this.view = view;
      this.place = place;
      this.end = end;
      this.rowAt = rowAt;
      this.matches = matches;
    }

    /** Advances to the next matching row. Returns false at the end. */
    boolean advance() {
      while (place < end) {
        if ((place & (CHECK_EVERY - 1)) == 0) {
          deadline.check();
        }
        row = rowAt.applyAsInt(place++);
        if (matches.test(row)) {
          return true;
        }
      }
      return false;
    }
  }
}
