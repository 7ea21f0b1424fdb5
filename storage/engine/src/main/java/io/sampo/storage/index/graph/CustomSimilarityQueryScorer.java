package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import java.util.Arrays;

/** Scores rows with a caller-supplied similarity, for a single query. */
final class CustomSimilarityQueryScorer implements GraphQueryScorer {

  private final QuerySimilarityFunction similarity;

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int touched;

  CustomSimilarityQueryScorer(QuerySimilarityFunction similarity) {
    this.similarity = similarity;
  }

  @Override
  public void set(float[] query, BinaryQuantizedQuery rotated) {}

  @Override
  public float score(int row) {
    return similarity.score(row);
  }

  @Override
  public void scores(int[] chosen, int count, float[] scores) {
    int allowed = similarity.prefetch(chosen, count);
    Arrays.fill(scores, allowed, count, Float.NEGATIVE_INFINITY);
    for (int i = 0; i < allowed; i++) {
      touched += touch(chosen[i]);
    }
    for (int i = 0; i < allowed; i++) {
      scores[i] = score(chosen[i]);
    }
  }

  @Override
  public int touch(int row) {
    // Touch only the first cache line; the hardware prefetcher loads the rest.
    return CpuCachePrefetcher.touch(similarity.memory(row), 0, 1);
  }
}
