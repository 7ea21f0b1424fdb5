package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.SignCodeQuery;

/** Scores the rows that a graph search visits against the query. Not thread-safe. */
interface GraphQueryScorer {
  /**
   * Sets the query.
   *
   * @param rotated the same query in the code space
   */
  void set(float[] query, SignCodeQuery rotated);

  /** Returns the row's similarity to the query. */
  float score(int row);

  /** Scores the rows {@code chosen[0..count)}, which are scattered in memory. */
  void scores(int[] chosen, int count, float[] scores);

  /** Prefetches a row's data; see {@link CachePrefetch}. */
  int touch(int row);

  /** Returns true if the scores are precise enough to rank the top {@code count} rows found. */
  default boolean canRank(Beam found, int count) {
    return true;
  }
}
