package io.sampo.storage.search;

import java.util.Arrays;

/** Collects the rows with the best estimated scores in a min-heap. Not thread-safe. */
final class TopRowsByEstimatedScore {
  /** Bounds the memory. Scans handle the rows that do not fit in a second pass. */
  private static final int MAX_ROWS = 1 << 13;

  /** Each entry holds the estimate in its high half, so that entries compare like estimates. */
  private final long[] heap;

  private int size;
  private float floor;

  TopRowsByEstimatedScore(int most) {
    heap = new long[Math.min(most, MAX_ROWS)];
    floor = most == 0 ? Float.POSITIVE_INFINITY : Float.NEGATIVE_INFINITY;
  }

  /** Returns the estimate that a row must exceed to be collected. */
  float floor() {
    return floor;
  }

  /** Adds a row, whose estimate must exceed the floor. */
  void offer(float estimate, int row) {
    long entry = (long) ordered(Float.floatToRawIntBits(estimate)) << Integer.SIZE | row;
    if (size < heap.length) {
      add(entry);
    } else {
      replaceWorst(entry);
    }
    if (size == heap.length) {
      floor = Float.intBitsToFloat(ordered((int) (heap[0] >> Integer.SIZE)));
    }
  }

  /** Maps the bits of a float to an integer with the same order, and back. */
  private static int ordered(int bits) {
    return bits ^ ((bits >> (Integer.SIZE - 1)) & Integer.MAX_VALUE);
  }

  private void add(long entry) {
    int at = size++;
    for (; at > 0 && heap[(at - 1) / 2] > entry; at = (at - 1) / 2) {
      heap[at] = heap[(at - 1) / 2];
    }
    heap[at] = entry;
  }

  private void replaceWorst(long entry) {
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      child += child + 1 < size && heap[child + 1] < heap[child] ? 1 : 0;
      if (heap[child] >= entry) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = entry;
  }

  /** Returns the rows, best first. No more may be offered afterwards. */
  int[] rows() {
    Arrays.sort(heap, 0, size);
    var rows = new int[size];
    Arrays.setAll(rows, i -> (int) heap[size - 1 - i]);
    return rows;
  }
}
