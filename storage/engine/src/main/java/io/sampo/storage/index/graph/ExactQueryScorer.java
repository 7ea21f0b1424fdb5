package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.vector.VectorRows;

/** Scores rows by their original vectors. */
class ExactQueryScorer implements GraphQueryScorer {
  private final VectorRows rows;
  private float[] query = new float[0];

  ExactQueryScorer(VectorRows rows) {
    this.rows = rows;
  }

  @Override
  public void set(float[] query, BinaryQuantizedQuery rotated) {
    this.query = query;
  }

  @Override
  public float score(int row) {
    return rows.score(query, row);
  }

  @Override
  public void scores(int[] chosen, int count, float[] scores) {
    rows.scores(query, chosen, count, scores);
  }

  @Override
  public float standardError(int row) {
    return 0;
  }

  @Override
  public int touch(int row) {
    return CpuCachePrefetcher.touch(rows.memory(), rows.offset(row), rows.strideBytes());
  }
}
