package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.quantization.SimilarityBounds;
import io.sampo.storage.vector.VectorRows;

/**
 * Quantized vectors with error bounds, which give a guaranteed upper bound on each row's similarity
 * so that exact scans can skip rows. Thread-safe.
 */
public final class ExactScanPruningVectors {
  /** Bits per dimension. Fewer prune too little, and more would double the bytes read. */
  static final int BITS = 4;

  /** Size limit of the quantized vectors relative to the originals; met from 192 dimensions up. */
  private static final double MAX_SIZE_RATIO = 0.15;

  /**
   * Average gap between scanned rows above which they are prefetched explicitly. The hardware
   * prefetcher does not handle larger gaps.
   */
  private static final int NEAR = 4;

  private final QuantizedRows rows;

  ExactScanPruningVectors(QuantizedRows rows) {
    this.rows = rows;
  }

  /**
   * Returns true if quantized vectors support the metric and are small enough, relative to the
   * originals, to speed up a scan. {@code size} is the vector dimension after rotation.
   */
  static boolean areWorth(VectorRows rows, int size) {
    return QuantizedRows.supports(rows.distance())
        && QuantizedRows.limitedBytes(size, BITS) <= MAX_SIZE_RATIO * rows.strideBytes();
  }

  /** Returns the bytes per row. */
  public long strideBytes() {
    return rows.strideBytes();
  }

  /** Creates a single-thread filter that drops rows too distant from a preprocessed query. */
  public Pruner test(float[] query) {
    var rotated = new BinaryQuantizedQuery(rows.space());
    rotated.set(query);
    return new Pruner(rows, rotated);
  }

  /** Filters out rows that cannot reach a minimum score. */
  public static final class Pruner {
    private final QuantizedRows rows;
    private final SimilarityBounds limits;

    /** Sink that stops the JIT from removing prefetch reads. */
    private int fetched;

    private Pruner(QuantizedRows rows, BinaryQuantizedQuery query) {
      this.rows = rows;
      limits = new SimilarityBounds(rows, query);
    }

    int fetched() {
      return fetched;
    }

    /**
     * Compacts the ascending rows {@code chosen[0..count)} to those that may score at least {@code
     * floor}.
     *
     * @return the number of remaining rows
     */
    public int keep(int[] chosen, int count, float floor) {
      if (floor == Float.NEGATIVE_INFINITY) {
        return count;
      }
      if (chosen[count - 1] - chosen[0] > NEAR * count) {
        for (int i = 0; i < count; i++) {
          fetched += CachePrefetch.touch(rows.memory(), rows.offset(chosen[i]), rows.strideBytes());
        }
      }
      int kept = 0;
      for (int i = 0; i < count; i++) {
        int row = chosen[i];
        if (!(limits.upperBound(row) < floor)) {
          chosen[kept++] = row;
        }
      }
      return kept;
    }
  }
}
