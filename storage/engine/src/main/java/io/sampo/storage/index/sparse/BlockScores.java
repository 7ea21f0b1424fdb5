package io.sampo.storage.index.sparse;

import java.util.Arrays;

/**
 * The running sums of a block of rows, which fit in the L1 cache. A row is <i>marked</i> once its
 * sum reaches a threshold, so finding the best rows takes no pass over all. Not thread-safe.
 */
public final class BlockScores {
  public static final int ROWS = 1 << 12;

  private final float[] sums = new float[ROWS];
  private final long[] marks = new long[ROWS / Long.SIZE];
  private int first;
  private float threshold;

  /** The words of {@link #marks} before this one are empty. */
  private int word;

  /** Begins the block that starts at row {@code first}. */
  public void reset(int first, float threshold) {
    this.first = first;
    this.threshold = threshold;
    word = 0;
    Arrays.fill(sums, 0);
    Arrays.fill(marks, 0);
  }

  void add(int row, float value) {
    int place = row - first;
    float sum = sums[place] + value;
    sums[place] = sum;
    if (!(sum < threshold)) {
      marks[place >>> 6] |= 1L << place;
    }
  }

  public float sum(int row) {
    return sums[row - first];
  }

  /** Unmarks the first marked row and returns it, or -1. Call it after the last addition. */
  public int pollMarked() {
    for (; word < marks.length; word++) {
      long bits = marks[word];
      if (bits != 0) {
        marks[word] = bits & (bits - 1);
        return first + word * Long.SIZE + Long.numberOfTrailingZeros(bits);
      }
    }
    return -1;
  }
}
