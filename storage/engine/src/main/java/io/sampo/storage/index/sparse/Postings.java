package io.sampo.storage.index.sparse;

/**
 * The posting list of one sparse dimension: ascending rows and their weights. It may contain rows
 * that were added after a read began. Thread-safe.
 */
public interface Postings {
  int count();

  /** Returns the row at a position below {@link #count}. */
  int row(int position);

  /**
   * Adds {@code factor} times each weight to its row's sum, from {@code position} until row {@code
   * end} (exclusive).
   *
   * @return the position of the first row at or after {@code end}
   */
  int add(int position, int end, float factor, BlockScores sums);

  /** Returns the position of the first row at or after {@code row}, or {@link #count}. */
  default int seek(int row) {
    int low = 0;
    int high = count();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (row(middle) < row) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
