package io.sampo.storage.index.graph;

import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The filter and entry points of a graph search.
 *
 * @param accepted the rows that may be returned, or {@code null} for all
 * @param first the entry points, or {@code null} for the graph's own
 * @param skips true to bypass filtered-out rows and visit their accepted neighbors instead (as in
 *     "ACORN", SIGMOD 2024)
 * @param maxWidening the factor by which rejected rows may widen the beam before the search gives
 *     up
 * @param hints further entry points, which are probably near the query
 * @param rejectsFew true if only a few deleted rows are rejected. The accepted ones are then as
 *     well connected as all rows, so the search may stop as early as one without a filter.
 */
public record GraphSearchFilter(
    @Nullable IntPredicate accepted,
    int @Nullable [] first,
    boolean skips,
    double maxWidening,
    int[] hints,
    boolean rejectsFew) {
  public static final GraphSearchFilter ALL = new GraphSearchFilter(null, null, false, 1);

  public GraphSearchFilter(
      @Nullable IntPredicate accepted,
      int @Nullable [] first,
      boolean skips,
      double maxWidening,
      int[] hints) {
    this(accepted, first, skips, maxWidening, hints, false);
  }

  public GraphSearchFilter(
      @Nullable IntPredicate accepted, int @Nullable [] first, boolean skips, double maxWidening) {
    this(accepted, first, skips, maxWidening, new int[0]);
  }

  /** Returns a filter whose rejected rows are traversed, however many, but never returned. */
  public static GraphSearchFilter of(@Nullable IntPredicate accepted) {
    return accepted == null
        ? ALL
        : new GraphSearchFilter(accepted, null, false, Double.POSITIVE_INFINITY);
  }

  /** Returns a filter that starts at the best of these rows, unless it has its own entry points. */
  GraphSearchFilter enteringAt(int[] rows) {
    return first == null ? new GraphSearchFilter(accepted, rows, skips, maxWidening, hints) : this;
  }

  /** Returns the largest beam in which to look for {@code width} accepted rows. */
  int maxWidth(int width) {
    return accepted == null ? width : (int) Math.max(width, width * maxWidening);
  }

  boolean allowsEarlyStop() {
    return accepted == null || rejectsFew;
  }

  boolean has(int row) {
    return accepted == null || accepted.test(row);
  }
}
