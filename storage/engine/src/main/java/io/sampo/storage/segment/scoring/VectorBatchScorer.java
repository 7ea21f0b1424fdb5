package io.sampo.storage.segment.scoring;

/** Scores a block of rows against one query. Not thread-safe. */
public interface VectorBatchScorer {
  /** Writes the scores of {@code rows[0..count)} to {@code scores}. */
  void scores(int[] rows, int count, float[] scores);
}
