package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.shard.Deadline;
import java.util.Arrays;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.RoaringBitmapWriter;

/**
 * The rows of a point-in-time view of a segment that are live and match a filter. Not thread-safe.
 */
final class FilterMatchingRows {
  /** Rows between deadline checks: about 10 ms if every payload is decoded. */
  private static final int CHECK_EVERY = 1 << 12;

  /** The rows of one container of a Roaring bitmap. */
  private static final int CONTAINER_ROWS = 1 << Character.SIZE;

  private final SegmentView view;
  private final @Nullable RoaringBitmap candidates;
  private final @Nullable IntPredicate test;

  /**
   * True if this snapshot of the segment has no deleted rows, so liveness checks can be skipped.
   */
  private final boolean allAlive;

  FilterMatchingRows(SegmentView view, FilterPlan plan, UsageCounter tally) {
    this.view = view;
    allAlive = view.live() == view.bound();
    candidates = plan.matchesAll() ? null : plan.candidates();
    test =
        plan.matchesAll() || (candidates != null && plan.exact())
            ? null
            : plan.newTest(row -> view.payload(row, tally));
  }

  /** Returns the plan with an estimate from a sample of the rows, unless it is exact. */
  static FilterPlan sample(SegmentView view, FilterPlan plan) {
    if (plan.exact()) {
      return plan;
    }
    try (var tally = view.segment().place().usage().tally()) {
      return plan.sample(row -> view.payload(row, tally));
    }
  }

  /** Estimates the number of live matching rows. Returns at least 1, as 0 may be wrong. */
  static double estimate(SegmentView view, FilterPlan plan) {
    return Math.max(1, (double) plan.estimate().expected() * view.live() / view.bound());
  }

  /** Returns a superset of the matching rows, or {@code null} if any row may match. */
  @Nullable RoaringBitmap candidates() {
    return candidates;
  }

  long candidateCount() {
    return candidates == null ? view.bound() : candidates.getLongCardinality();
  }

  /** Returns true if the candidate bitmap is not enough and each row must be tested. */
  boolean isCostly() {
    return test != null;
  }

  /** Returns the first candidate at or after {@code row}, or {@link Integer#MAX_VALUE}. */
  int nextCandidate(int row) {
    if (candidates == null) {
      return row;
    }
    long next = candidates.nextValue(row);
    return next < 0 ? Integer.MAX_VALUE : (int) next;
  }

  /**
   * Returns the candidates among the rows {@code [from, to)} as one mask per 32 rows. The first
   * mask is that of the block that holds {@code from}.
   *
   * @param candidates {@code null} for all rows
   */
  static int[] masks(@Nullable RoaringBitmap candidates, int from, int to) {
    int first = from & -Integer.SIZE;
    var masks = new int[Math.ceilDiv(to - first, Integer.SIZE)];
    if (candidates == null) {
      Arrays.fill(masks, -1);
    } else {
      int base = from & -CONTAINER_ROWS;
      var words = words(candidates, base, to);
      for (int i = 0, row = first; i < masks.length; i++, row += Integer.SIZE) {
        masks[i] = (int) (words[(row - base) / Long.SIZE] >>> row);
      }
    }
    if (masks.length > 0) {
      masks[0] &= -1 << from;
      masks[masks.length - 1] &= -1 >>> -to;
    }
    return masks;
  }

  /** Returns a plain bitmap of the rows from the start of a container to at least {@code to}. */
  private static long[] words(RoaringBitmap rows, int base, int to) {
    var words = new long[Math.ceilDiv(to - base, CONTAINER_ROWS) * (CONTAINER_ROWS / Long.SIZE)];
    for (var next = rows.getContainerPointer(); next.getContainer() != null; next.advance()) {
      int start = next.key() * CONTAINER_ROWS;
      if (start >= base && start < to) {
        next.getContainer().copyBitmapTo(words, (start - base) / Long.SIZE);
      }
    }
    return words;
  }

  boolean matches(int row) {
    return (candidates == null || candidates.contains(row)) && candidateMatches(row);
  }

  /** Returns true if a row that is known to be a candidate is live and matches. */
  boolean candidateMatches(int row) {
    return (allAlive || view.isAlive(row)) && (test == null || test.test(row));
  }

  /** Returns all matching rows in a new bitmap. */
  RoaringBitmap toBitmap(Deadline deadline) {
    if (allAlive && test == null) {
      deadline.check();
      var rows = RoaringBitmap.bitmapOfRange(0, view.bound());
      if (candidates != null) {
        rows.and(candidates);
      }
      return rows;
    }
    var rows = RoaringBitmapWriter.writer().get();
    forEach(deadline, rows::add);
    return rows.get();
  }

  /** Visits all matching rows in ascending order. */
  void forEach(Deadline deadline, IntConsumer action) {
    forEachCandidate(
        deadline,
        row -> {
          if (candidateMatches(row)) {
            action.accept(row);
          }
        });
  }

  /** Visits the candidates in ascending order, whether or not they are live and match. */
  void forEachCandidate(Deadline deadline, IntConsumer action) {
    deadline.check();
    if (candidates == null) {
      for (int row = 0; row < view.bound(); row++) {
        if ((row & (CHECK_EVERY - 1)) == 0) {
          deadline.check();
        }
        action.accept(row);
      }
      return;
    }
    var rows = candidates.getIntIterator();
    for (int i = 0; rows.hasNext(); i++) {
      if ((i & (CHECK_EVERY - 1)) == 0) {
        deadline.check();
      }
      var row = rows.next();
      if (row < view.bound()) {
        action.accept(row);
      }
    }
  }
}
