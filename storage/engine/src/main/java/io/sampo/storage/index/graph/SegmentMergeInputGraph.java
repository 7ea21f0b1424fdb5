package io.sampo.storage.index.graph;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * The graph of a merge's source segment, with its old-to-new row mapping, so that the merged
 * segment's graph can copy its links. Immutable.
 */
public final class SegmentMergeInputGraph {
  private static final int GONE = -1;

  /**
   * Minimum fraction of a graph's rows that must survive a merge for its links to be reused. Below
   * this fraction, building from scratch is as fast.
   */
  private static final double MIN_SURVIVING_FRACTION = 0.5;

  private final GraphIndex graph;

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
    this.graph = graph;
    this.moved = new int[graph.graph().rows().count()];
    origins = new int[rows];
    Arrays.fill(origins, GONE);
    int left = 0;
    for (int row = 0; row < this.moved.length; row++) {
      int now = moved.applyAsInt(row);
      this.moved[row] = now < 0 ? GONE : now;
    }
    for (int row = 0; row < this.moved.length; row++) {
      if (this.moved[row] >= 0 && isLinked(row)) {
        origins[this.moved[row]] = row;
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
    return graph.isReliable()
        && settings.producesSameLinksAs(graph.settings())
        && count >= MIN_SURVIVING_FRACTION * graph.linked();
  }

  AdjacencyLists links() {
    return graph.graph().links();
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
