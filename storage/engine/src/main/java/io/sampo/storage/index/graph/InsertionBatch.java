package io.sampo.storage.index.graph;

import java.util.Arrays;

/**
 * A batch of rows inserted into a graph together. Each row picks its neighbors in the graph as it
 * was before the batch; then each neighbor receives all its reverse links at once. Threads never
 * block each other, and the graph is the same for any thread count (as in "ParlayANN", PPoPP 2024).
 */
final class InsertionBatch {
  static final int MAX_ROWS = 4096;

  private final int m;
  private final int[] rows = new int[MAX_ROWS];
  private final int[] links;
  private final int[] counts = new int[MAX_ROWS];

  /**
   * The links that this batch adds, sorted by target row. Each long packs the target row and the
   * link's index.
   */
  private long[] linksByTarget = new long[0];

  private int[] starts = new int[0];
  private int targetCount;

  InsertionBatch(int m) {
    this.m = m;
    links = new int[MAX_ROWS * m];
  }

  /** Starts a batch with the rows {@code order[from..to)}. */
  void begin(int[] order, int from, int to) {
    System.arraycopy(order, from, rows, 0, to - from);
  }

  /** Returns the new row at {@code index}. */
  int row(int index) {
    return rows[index];
  }

  /** Stores the neighbors that a row has chosen. Thread-safe for different rows. */
  void put(int index, int[] linked, int count) {
    System.arraycopy(linked, 0, links, index * m, count);
    counts[index] = count;
  }

  /** Groups the links of the first {@code size} rows by their target row. */
  void groupByTarget(int size) {
    if (linksByTarget.length < size * m) {
      linksByTarget = new long[size * m];
      starts = new int[size * m + 1];
    }
    int count = 0;
    for (int index = 0; index < size; index++) {
      for (int link = index * m; link < index * m + counts[index]; link++) {
        linksByTarget[count++] = ((long) links[link] << 32) | link;
      }
    }
    Arrays.sort(linksByTarget, 0, count);
    targetCount = 0;
    for (int i = 0; i < count; i++) {
      if (i == 0 || linksByTarget[i] >>> 32 != linksByTarget[i - 1] >>> 32) {
        starts[targetCount++] = i;
      }
    }
    starts[targetCount] = count;
  }

  /** Returns the number of existing rows that receive reverse links. */
  int targetCount() {
    return targetCount;
  }

  int old(int index) {
    return (int) (linksByTarget[starts[index]] >>> 32);
  }

  /**
   * Returns how many of the batch's new rows link to one existing row. {@code old} is that row's
   * index in the batch's list of link targets.
   */
  int added(int old) {
    return starts[old + 1] - starts[old];
  }

  private int link(int old, int index) {
    return (int) linksByTarget[starts[old] + index];
  }

  /**
   * Returns the position in the batch of a new row that links to an existing row.
   *
   * @param old the existing row's index among the batch's link targets
   * @param index selects one of the new rows that link to it
   */
  int newIndex(int old, int index) {
    return link(old, index) / m;
  }

  /**
   * Returns a new link's position in the neighbor list of its source row. {@code old} is the index
   * of the link's target among the batch's target rows, and {@code index} selects one of the links
   * to that target.
   */
  int place(int old, int index) {
    return link(old, index) % m;
  }
}
