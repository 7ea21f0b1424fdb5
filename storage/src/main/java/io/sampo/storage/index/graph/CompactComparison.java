package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CompactQuery;
import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.quantization.SignQuery;

/** Scores rows approximately, from their quantized vectors. */
public final class CompactComparison implements Comparison {
  private final CompactRows rows;
  private final CompactQuery query;

  /** Sink that stops the JIT from removing {@link #touch}. */
  private int touched;

  CompactComparison(CompactRows rows) {
    this(rows, new CompactQuery(rows));
  }

  /** Creates a scorer for an already quantized query. */
  public CompactComparison(CompactRows rows, CompactQuery query) {
    this.rows = rows;
    this.query = query;
  }

  int touched() {
    return touched;
  }

  @Override
  public void set(float[] query, SignQuery rotated) {
    this.query.set(rotated);
  }

  @Override
  public float score(int row) {
    return query.score(row);
  }

  @Override
  public void scores(int[] chosen, int count, float[] scores) {
    for (int i = 0; i < count; i++) {
      touched += touch(chosen[i]);
    }
    for (int i = 0; i < count; i++) {
      scores[i] = query.score(chosen[i]);
    }
  }

  @Override
  public boolean canRank(Beam found, int count) {
    if (found.size() < count) {
      return true;
    }
    long last = found.get(count - 1);
    return query.canRank(Beam.score(found.get(count / 4 - 1)), Beam.score(last), Beam.row(last));
  }

  @Override
  public int touch(int row) {
    return CacheLines.touch(rows.memory(), rows.offset(row), rows.rowBytes());
  }
}
