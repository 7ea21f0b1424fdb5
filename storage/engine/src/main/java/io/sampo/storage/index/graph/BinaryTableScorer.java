package io.sampo.storage.index.graph;

import static io.sampo.storage.quantization.BinaryQuantizedBlockEncoder.BLOCK;

import io.sampo.storage.quantization.BinaryQuantizedBlockEncoder;
import io.sampo.storage.quantization.BinaryQuantizedKernels;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;

/**
 * Scores rows by the 1-bit codes that scans use. A row's code is spread over its block, so a score
 * reads the codes of 32 rows. That is several times as slow as a 4-bit code, but the table takes
 * under a third of their memory.
 */
final class BinaryTableScorer implements GraphQueryScorer {
  private final BinaryQuantizedVectorTable table;
  private final long blockBytes;
  private BinaryQuantizedQuery query;

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int touched;

  BinaryTableScorer(BinaryQuantizedVectorTable table) {
    this.table = table;
    blockBytes = BinaryQuantizedBlockEncoder.bytes(table.space().size());
    query = new BinaryQuantizedQuery(table.space());
  }

  @Override
  public void set(float[] vector, BinaryQuantizedQuery rotated) {
    query = rotated;
  }

  @Override
  public float score(int row) {
    var _ =
        BinaryQuantizedKernels.forEstimates()
            .estimate(
                query,
                table.memory(),
                table.offset(row),
                query.centroidSimilarity(),
                Float.POSITIVE_INFINITY);
    return query.estimates()[row % BLOCK];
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
    return CpuCachePrefetcher.touch(table.memory(), table.offset(row), blockBytes);
  }

  @Override
  public float standardError(int row) {
    return table.standardError(row) * query.centroidDistance();
  }
}
