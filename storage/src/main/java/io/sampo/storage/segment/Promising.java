package io.sampo.storage.segment;

/** Rows with the best estimates, at most so many, best first. One thread. */
final class Promising {
  /** Insertion is linear. Scans reach the remaining rows in their second pass. */
  private static final int MAX_ROWS = 1024;

  private final int[] rows;
  private final float[] estimates;
  private int size;

  Promising(int most) {
    rows = new int[Math.min(most, MAX_ROWS)];
    estimates = new float[rows.length];
  }

  int size() {
    return size;
  }

  int row(int index) {
    return rows[index];
  }

  /** Estimates that are not above this one are not among the best. */
  float floor() {
    return size < rows.length ? Float.NEGATIVE_INFINITY : estimates[size - 1];
  }

  /** Takes a row in whose estimate is above the {@link #floor}. */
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
