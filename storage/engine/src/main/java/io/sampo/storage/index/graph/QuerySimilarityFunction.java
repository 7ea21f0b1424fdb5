package io.sampo.storage.index.graph;

import java.lang.foreign.MemorySegment;

/** A custom similarity to a query, other than the graph's own metric. Not thread-safe. */
public interface QuerySimilarityFunction {
  /** Returns the row's similarity to the query. */
  float score(int row);

  /** Returns the memory that scoring the row reads, for prefetching. */
  MemorySegment memory(int row);

  /** Returns true if a row's score depends only on its vector in the graph. */
  default boolean scoresCopiesAlike() {
    return false;
  }

  /**
   * Announces the rows {@code rows[0..count)}, and returns how many of them may be scored. The
   * search ignores the others.
   */
  default int prefetch(int[] rows, int count) {
    return count;
  }
}
