package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.SignQuery;

/** How a walk compares the rows that it meets with its query. One thread. */
interface Comparison {
  /**
   * Takes the next query.
   *
   * @param rotated the same query
   */
  void set(float[] query, SignQuery rotated);

  /** Similarity of a row. */
  float score(int row);

  /** The same for {@code chosen[0..count)}, which lie far apart. */
  void scores(int[] chosen, int count, float[] scores);

  /** Reads a word of each cache line of a row; see {@link CacheLines}. */
  int touch(int row);

  /** Whether the scores are precise enough to rank the first {@code count} rows that were found. */
  default boolean canRank(Beam found, int count) {
    return true;
  }
}
