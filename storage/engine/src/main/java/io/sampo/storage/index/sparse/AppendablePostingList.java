package io.sampo.storage.index.sparse;

import java.util.Arrays;

/** An in-memory posting list. One writer thread, any number of readers. */
final class AppendablePostingList implements Postings {
  private static final int INITIAL = 4;

  /** The postings of a dimension that no row has. Nothing is ever added to it. */
  static final Postings EMPTY = new AppendablePostingList(0);

  private final int index;

  /**
   * The arrays of rows and weights. They are replaced by larger ones before {@link #count} exceeds
   * their capacity.
   */
  private volatile Columns columns = new Columns(new int[INITIAL], new float[INITIAL]);

  /** Number of postings. The volatile write publishes them to readers. */
  private volatile int count;

  private record Columns(int[] rows, float[] weights) {}

  AppendablePostingList(int index) {
    this.index = index;
  }

  int index() {
    return index;
  }

  /** Appends a posting. Rows must ascend. */
  void add(int row, float weight) {
    int at = count;
    var current = columns;
    if (at == current.rows.length) {
      int larger = at + (at >> 1);
      current =
          new Columns(Arrays.copyOf(current.rows, larger), Arrays.copyOf(current.weights, larger));
      columns = current;
    }
    current.rows[at] = row;
    current.weights[at] = weight;
    count = at + 1;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public int row(int position) {
    return columns.rows[position];
  }

  @Override
  public int add(int position, int end, float factor, BlockScores sums) {
    int known = count;
    var current = columns;
    var rows = current.rows;
    var weights = current.weights;
    int at = position;
    for (; at < known && rows[at] < end; at++) {
      sums.add(rows[at], factor * weights[at]);
    }
    return at;
  }
}
