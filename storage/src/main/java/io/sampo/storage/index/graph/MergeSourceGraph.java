package io.sampo.storage.index.graph;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * The graph of a merge's source segment, with its old-to-new row mapping, so that the merged
 * segment's graph can copy its links. Immutable.
 */
public final class MergeSourceGraph {
  private static final int GONE = -1;

  /** Minimum fraction of surviving rows. Below it, building from scratch is as fast. */
  private static final double MIN_SURVIVING_FRACTION = 0.5;

  private final GraphIndex graph;

  /** The new row of each old row. */
  private final int[] moved;

  /** The old row of each new row. */
  private final int[] origins;

  private final int count;

  /**
   * Maps an old graph onto new rows.
   *
   * @param rows the row count of the new graph
   * @param moved returns the new row of an old row, or a negative number if it was deleted
   */
  public MergeSourceGraph(GraphIndex graph, int rows, IntUnaryOperator moved) {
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

  /** Returns true if any neighbor of an old row survives. Otherwise the row is inserted afresh. */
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
  public boolean isWorth(GraphSettings settings) {
    return graph.isReliable()
        && settings.linksAsIn(graph.settings())
        && count >= MIN_SURVIVING_FRACTION * graph.linked();
  }

  AdjacencyLists links() {
    return graph.graph().links();
  }

  boolean has(int row) {
    return origins[row] != GONE;
  }

  /** Returns the old row of a new row. */
  int origin(int row) {
    return origins[row];
  }

  /** Returns the new row of an old row, or a negative number if it was deleted. */
  int moved(int row) {
    return moved[row];
  }
}
