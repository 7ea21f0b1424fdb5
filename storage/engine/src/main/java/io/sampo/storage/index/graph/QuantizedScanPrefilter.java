package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.quantization.SimilarityUpperBoundCalculator;
import io.sampo.storage.vector.VectorRows;

/**
 * Lets an exact scan skip rows that cannot reach a minimum score. Quantized vectors with error
 * bounds give a guaranteed upper bound on each row's similarity to one query. Not thread-safe.
 */
public final class QuantizedScanPrefilter {
  /**
   * Bits per dimension of the quantized vectors. With fewer bits, a scan could skip too few rows.
   * The next larger size would double the bytes read.
   */
  static final int BITS = 4;

  /**
   * Maximum size of the quantized vectors as a fraction of the originals. Vectors with at least 192
   * dimensions stay within this limit.
   */
  private static final double MAX_SIZE_RATIO = 0.15;

  /**
   * Average gap between scanned rows above which they are prefetched explicitly. The hardware
   * prefetcher does not handle larger gaps.
   */
  private static final int NEAR = 4;

  private final QuantizedRows rows;
  private final SimilarityUpperBoundCalculator limits;

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int fetched;

  /** Creates the filter for a preprocessed query, on the {@link GraphIndex#pruningVectors}. */
  public QuantizedScanPrefilter(QuantizedRows rows, float[] query) {
    this.rows = rows;
    var rotated = new BinaryQuantizedQuery(rows.space());
    rotated.set(query);
    limits = new SimilarityUpperBoundCalculator(rows, rotated);
  }

  /**
   * Returns true if quantized vectors support the metric and are small enough, relative to the
   * originals, to speed up a scan. {@code size} is the vector dimension after rotation.
   */
  static boolean canSpeedUpScan(VectorRows rows, int size) {
    return QuantizedRows.supports(rows.distance())
        && QuantizedRows.bytesWithErrorBounds(size, BITS) <= MAX_SIZE_RATIO * rows.strideBytes();
  }

  /**
   * Removes the rows that cannot reach the score {@code floor} from the first {@code count} entries
   * of {@code chosen}. The rows must be in ascending order.
   *
   * @return the number of remaining rows
   */
  public int keep(int[] chosen, int count, float floor) {
    if (floor == Float.NEGATIVE_INFINITY) {
      return count;
    }
    if (chosen[count - 1] - chosen[0] > NEAR * count) {
      for (int i = 0; i < count; i++) {
        fetched +=
            CpuCachePrefetcher.touch(rows.memory(), rows.offset(chosen[i]), rows.strideBytes());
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
