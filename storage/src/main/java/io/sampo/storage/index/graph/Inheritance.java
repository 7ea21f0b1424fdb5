package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CodeSpace;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * What a new graph can take over from an older one, whose rows have moved or are gone. Immutable.
 */
public final class Inheritance {
  private static final int GONE = -1;

  /** Of the old rows, below which a new graph is as soon built. */
  private static final double LEAST_LEFT = 0.5;

  private final GraphIndex graph;

  /** By old row. */
  private final int[] moved;

  /** By new row. */
  private final int[] origins;

  private final int count;

  /**
   * @param rows how many the new graph is over
   * @param moved where each old row is now, negative if it is gone
   */
  public Inheritance(GraphIndex graph, int rows, IntUnaryOperator moved) {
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

  /** Whether a row has still one that it is linked to; another one comes in anew. */
  private boolean isLinked(int row) {
    for (int place = 0; place < links().capacity(); place++) {
      int linked = links().get(row, place);
      if (linked != Links.FREE && moved[linked] >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Rows whose links can be taken over. */
  public int count() {
    return count;
  }

  /** Whether a graph of these settings gets on sooner with it. */
  public boolean isWorth(GraphSettings settings) {
    return !graph.isLegacy()
        && settings.linksAsIn(graph.settings())
        && count >= LEAST_LEFT * graph.linked();
  }

  Links links() {
    return graph.graph().links();
  }

  CodeSpace space() {
    return graph.graph().space();
  }

  boolean has(int row) {
    return origins[row] != GONE;
  }

  /** Which row of the old graph a row was. */
  int origin(int row) {
    return origins[row];
  }

  /** Where a row of the old graph is now, negative if it is gone. */
  int moved(int row) {
    return moved[row];
  }
}
