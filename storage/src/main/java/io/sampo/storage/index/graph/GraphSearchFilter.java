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
 */
public record GraphSearchFilter(
    @Nullable IntPredicate accepted, int @Nullable [] first, boolean skips) {
  public static final GraphSearchFilter ALL = new GraphSearchFilter(null, null, false);

  /** Returns a filter whose rejected rows are traversed normally but never returned as results. */
  public static GraphSearchFilter of(@Nullable IntPredicate accepted) {
    return accepted == null ? ALL : new GraphSearchFilter(accepted, null, false);
  }

  boolean has(int row) {
    return accepted == null || accepted.test(row);
  }
}
