package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;

/** Scores rows approximately, from their quantized vectors. */
public final class QuantizedQueryScorer implements GraphQueryScorer {
  private final QuantizedRows rows;
  private final QuantizedQuery query;
  private final long rowBytes;
  private int[] sums = new int[0];

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int touched;

  QuantizedQueryScorer(QuantizedRows rows) {
    this(rows, new QuantizedQuery(rows));
  }

  public QuantizedQueryScorer(QuantizedRows rows, QuantizedQuery query) {
    this.rows = rows;
    this.query = query;
    rowBytes = rows.rowBytes();
  }

  @Override
  public void set(float[] query, BinaryQuantizedQuery rotated) {
    this.query.set(rotated);
  }

  @Override
  public float score(int row) {
    return query.score(row);
  }

  @Override
  public void scores(int[] chosen, int count, float[] scores) {
    touched += CpuCachePrefetcher.touchAll(rows, chosen, count);
    if (sums.length < count) {
      sums = new int[chosen.length];
    }
    query.scores(chosen, count, sums, scores);
  }

  @Override
  public boolean canRank(BeamCandidateList found, int count) {
    if (found.size() < count) {
      return true;
    }
    long last = found.get(count - 1);
    return query.canRank(
        found.scoreAt(1),
        BeamCandidateList.score(found.get(count / 4 - 1)),
        BeamCandidateList.score(last),
        BeamCandidateList.row(last));
  }

  @Override
  public int touch(int row) {
    return CpuCachePrefetcher.touch(rows.memory(), rows.offset(row), rowBytes);
  }

  @Override
  public float standardError(int row) {
    return query.standardError(row);
  }
}
