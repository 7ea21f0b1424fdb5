package io.sampo.storage.index.graph;

import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * The graph of a merge's source segment or of another replica, with its old-to-new row mapping, so
 * that the merged segment's graph can copy its links. Immutable.
 */
public final class SegmentMergeInputGraph {
  private static final int GONE = -1;

  /**
   * Minimum fraction of a graph's rows that must survive a merge for its links to be reused. Below
   * this fraction, building from scratch is as fast.
   */
  private static final double MIN_SURVIVING_FRACTION = 0.5;

  /**
   * The old graph.
   *
   * @param linked the number of its rows
   */
  record Source(
      AdjacencyLists links,
      GraphSettings settings,
      int linked,
      BooleanSupplier isReliable,
      double minRecall) {}

  private final Source source;

  /** Maps each row of the source segment to its row in the merged segment. */
  private final int[] moved;

  /** Maps each row of the merged segment to its row in the source segment. */
  private final int[] origins;

  private final int count;

  /**
   * Maps an old graph onto new rows.
   *
   * @param rows the row count of the new graph
   * @param moved returns the new row of an old row, or a negative number if it was deleted
   */
  public SegmentMergeInputGraph(GraphIndex graph, int rows, IntUnaryOperator moved) {
    this(
        new Source(graph.graph().links(), graph.settings(), graph.linked(), graph::isReliable, 0),
        IntStream.range(0, graph.graph().rows().count())
            .map(row -> Math.max(GONE, moved.applyAsInt(row)))
            .toArray(),
        rows);
  }

  SegmentMergeInputGraph(Source source, int[] moved, int rows) {
    this.source = source;
    this.moved = moved;
    origins = new int[rows];
    Arrays.fill(origins, GONE);
    int left = 0;
    for (int row = 0; row < moved.length; row++) {
      if (moved[row] >= 0 && isLinked(row)) {
        origins[moved[row]] = row;
        left++;
      }
    }
    count = left;
  }

  /**
   * Returns true if at least one neighbor of this source row survives the merge. If none does, the
   * row has no links to reuse and is inserted like a new row.
   */
  private boolean isLinked(int row) {
    for (int place = 0; place < links().capacity(); place++) {
      int linked = links().get(row, place);
      if (linked != AdjacencyLists.FREE && moved[linked] >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns the number of rows whose links can be reused. */
  public int count() {
    return count;
  }

  /** Returns true if reusing the links speeds up a build with these settings. */
  public boolean isWorthReusing(GraphSettings settings) {
    return source.isReliable().getAsBoolean()
        && settings.producesSameLinksAs(source.settings())
        && count >= MIN_SURVIVING_FRACTION * source.linked();
  }

  /** Returns the recall that a graph with these links must reach; 0 unless they are borrowed. */
  public double minRecall() {
    return source.minRecall();
  }

  AdjacencyLists links() {
    return source.links();
  }

  /** Returns true if a row of the merged segment has links to reuse. */
  public boolean has(int row) {
    return origins[row] != GONE;
  }

  /** Maps a row of the merged segment to its row in the source segment. */
  int origin(int row) {
    return origins[row];
  }

  /**
   * Maps a source row to its row in the merged segment, or to a negative number if it was deleted.
   */
  int moved(int row) {
    return moved[row];
  }
}
