package io.sampo.storage.search;

/** A bounded list of the rows with the best estimated scores, best first. Not thread-safe. */
final class TopRowsByEstimatedScore {
  /**
   * Maximum list size, kept small because insertion takes linear time. Scans handle the rows that
   * do not fit in a second pass.
   */
  private static final int MAX_ROWS = 1024;

  private final int[] rows;
  private final float[] estimates;
  private int size;

  TopRowsByEstimatedScore(int most) {
    rows = new int[Math.min(most, MAX_ROWS)];
    estimates = new float[rows.length];
  }

  int size() {
    return size;
  }

  int row(int index) {
    return rows[index];
  }

  /** Returns the estimate that a row must exceed to enter the list. */
  float floor() {
    return size < rows.length ? Float.NEGATIVE_INFINITY : estimates[size - 1];
  }

  /** Inserts a row, whose estimate must be high enough to enter the list. */
  void offer(float estimate, int row) {
    int at = size < rows.length ? size++ : size - 1;
    for (; at > 0 && estimates[at - 1] < estimate; at--) {
      estimates[at] = estimates[at - 1];
      rows[at] = rows[at - 1];
    }
    estimates[at] = estimate;
    rows[at] = row;
  }
}
