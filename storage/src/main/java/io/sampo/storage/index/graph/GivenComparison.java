package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.SignQuery;

/** Compares rows as the caller of a search does, for one query. */
final class GivenComparison implements Comparison {

  private final Similarity similarity;

  /** Keeps {@link #touch} from being optimised away. */
  private int touched;

  GivenComparison(Similarity similarity) {
    this.similarity = similarity;
  }

  int touched() {
    return touched;
  }

  @Override
  public void set(float[] query, SignQuery rotated) {}

  @Override
  public float score(int row) {
    return similarity.score(row);
  }

  @Override
  public void scores(int[] chosen, int count, float[] scores) {
    for (int i = 0; i < count; i++) {
      touched += touch(chosen[i]);
    }
    for (int i = 0; i < count; i++) {
      scores[i] = score(chosen[i]);
    }
  }

  @Override
  public int touch(int row) {
    // The first line alone: the processor fetches the rest by itself, while it computes.
    return CacheLines.touch(similarity.memory(row), 0, 1);
  }
}
