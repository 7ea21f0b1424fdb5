package io.sampo.storage.segment;

/** Scores single rows of one segment against one query vector. Not thread-safe. */
public interface RowScorer {
  /**
   * Returns the internal score (higher is better) of a row that has the vector. Sparse vectors
   * without a common dimension score 0.
   */
  float score(int row);
}
