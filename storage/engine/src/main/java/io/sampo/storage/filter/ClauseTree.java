package io.sampo.storage.filter;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.FastAggregation;
import org.roaringbitmap.RoaringBitmap;

/**
 * Counts the clauses of a list that match a row. A row reaches only the clauses whose candidate it
 * is, so a thousand narrow clauses cost it about as much as one.
 *
 * @param candidates the union of its clauses' candidates, or {@code null} if one has none
 * @param test the test of a leaf
 * @param size the number of its clauses
 */
record ClauseTree(
    @Nullable RoaringBitmap candidates,
    CompiledClause.@Nullable Test test,
    List<ClauseTree> children,
    int size) {
  private static final int MAX_CHILDREN = 8;

  /** Returns a tree that tests clauses with candidates first, and cheap ones before others. */
  static ClauseTree of(List<CompiledClause> clauses) {
    var level =
        clauses.stream()
            .sorted(
                Comparator.comparing((CompiledClause clause) -> clause.candidates() == null)
                    .thenComparingInt(CompiledClause::cost))
            .map(clause -> new ClauseTree(clause.candidates(), clause.test(), List.of(), 1))
            .toList();
    while (level.size() > MAX_CHILDREN) {
      level =
          level.stream()
              .gather(Gatherers.windowFixed(MAX_CHILDREN))
              .map(ClauseTree::above)
              .toList();
    }
    return above(level);
  }

  private static ClauseTree above(List<ClauseTree> children) {
    var known = children.stream().map(ClauseTree::candidates).filter(Objects::nonNull).toList();
    return new ClauseTree(
        known.size() < children.size() ? null : FastAggregation.or(known.iterator()),
        null,
        children,
        children.stream().mapToInt(ClauseTree::size).sum());
  }

  boolean matchesAtLeast(FilterRowCursor row, long wanted) {
    return countDown(row, wanted, size) == 0;
  }

  /**
   * Returns the matches that are still missing, unless the {@code untested} clauses are too few.
   */
  private long countDown(FilterRowCursor row, long wanted, int untested) {
    if (test != null) {
      return test.test(row) ? wanted - 1 : wanted;
    }
    long missing = wanted;
    int left = untested;
    for (int i = 0; i < children.size() && missing > 0 && missing <= left; i++) {
      var child = children.get(i);
      if (child.candidates == null || row.isIn(child.candidates)) {
        missing = child.countDown(row, missing, left);
      }
      left -= child.size;
    }
    return missing;
  }
}
