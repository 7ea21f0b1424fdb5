package io.sampo.storage.index.graph;

import java.util.Arrays;

/** A graph search's visited set. Clearing is linear in the marked rows. Not thread-safe. */
final class VisitedRows {
  private long[] words = new long[0];
  private int[] marked = new int[256];
  private int count;

  /** Clears the set and sizes it for {@code rows} rows. */
  void reset(int rows) {
    for (int i = 0; i < count; i++) {
      words[marked[i] >>> 6] = 0;
    }
    count = 0;
    if (words.length < (rows + 63) >>> 6) {
      words = new long[(rows + 63) >>> 6];
    }
  }

  boolean contains(int row) {
    return ((words[row >>> 6] >>> row) & 1) != 0;
  }

  /** Marks a row. Returns false if it was already marked. */
  boolean add(int row) {
    var word = words[row >>> 6];
    var bit = 1L << row;
    if ((word & bit) != 0) {
      return false;
    }
    words[row >>> 6] = word | bit;
    if (count == marked.length) {
      marked = Arrays.copyOf(marked, 2 * count);
    }
    marked[count++] = row;
    return true;
  }

  /**
   * Marks all rows of a neighbor list as visited, and appends those not visited before to {@code
   * fresh}. The loop is branch-free, because the CPU cannot predict which rows were visited.
   *
   * @param owner an already visited row, which is substituted for unused slots
   * @param fresh holds {@code size} rows, and must have room for the whole neighbor list
   * @return the new number of rows in {@code fresh}
   */
  int addAll(int[] slots, int owner, int[] fresh, int size) {
    int end = size;
    for (int slot : slots) {
      int row = slot + ((slot >> 31) & (owner - AdjacencyLists.FREE));
      long word = words[row >>> 6];
      words[row >>> 6] = word | (1L << row);
      fresh[end] = row;
      end += (int) (~word >>> row) & 1;
    }
    if (count + slots.length > marked.length) {
      marked = Arrays.copyOf(marked, 2 * (count + slots.length));
    }
    System.arraycopy(fresh, size, marked, count, end - size);
    count += end - size;
    return end;
  }
}
