package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;

/** Scores the rows that a graph search visits against the query. Not thread-safe. */
interface GraphQueryScorer {
  /** Sets the query vector. {@code rotated} is the same vector, prepared for quantized scoring. */
  void set(float[] query, BinaryQuantizedQuery rotated);

  /** Returns the row's similarity to the query. */
  float score(int row);

  /** Scores the rows {@code chosen[0..count)}, which are scattered in memory. */
  void scores(int[] chosen, int count, float[] scores);

  /** Prefetches a row's data. The caller must use the result, or the JIT drops the reads. */
  int touch(int row);

  /** Returns true if the scores are precise enough to rank the top {@code count} rows found. */
  default boolean canRank(BeamCandidateList found, int count) {
    return true;
  }

  /** Returns the standard error of a row's score, or infinity if it is unknown. */
  default float standardError(int row) {
    return Float.POSITIVE_INFINITY;
  }
}
