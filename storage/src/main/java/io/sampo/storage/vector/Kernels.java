package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one query with many rows per call. Rows are little-endian float32 without gaps, as many
 * per row as the query has. Stateless; any thread.
 *
 * <p>Rows never lie on the heap. Once the Vector API has seen such a segment, the JVM compiles all
 * its reads for both kinds, and a graph takes about twice as long to build.
 *
 * <p>A score is the inner similarity, larger is better: the dot product, −Σ(a−b)² for Euclid,
 * −Σ|a−b| for Manhattan. {@link Scores} turns it into what clients see.
 */
public interface Kernels {
  /**
   * Scores of the {@code count} rows from {@code offsetBytes} on, into {@code scores[0..count)}.
   */
  void scan(
      Distance distance,
      float[] query,
      MemorySegment rows,
      long offsetBytes,
      int count,
      float[] scores);

  /**
   * Scores of the rows with the numbers {@code at[0..count)}, counted from the beginning of {@code
   * rows}, into {@code scores[0..count)}.
   */
  void gather(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores);

  /** The score of the row at {@code offsetBytes}. */
  float score(Distance distance, float[] query, MemorySegment rows, long offsetBytes);

  /**
   * The scores of one row for several queries of one length, into {@code scores}. Their last bits
   * may differ from those of the other methods.
   */
  default void scoreAll(
      Distance distance, float[][] queries, MemorySegment rows, long offsetBytes, float[] scores) {
    for (int i = 0; i < queries.length; i++) {
      scores[i] = score(distance, queries[i], rows, offsetBytes);
    }
  }

  /**
   * Like {@link #gather}, for rows that lie far apart: several are read at a time, which hides the
   * wait for memory. The last bits of a score may differ from those of the other methods.
   */
  void gatherApart(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores);

  /** The similarity of two rows. */
  float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension);

  /** The fastest there is on this machine. */
  static Kernels best() {
    return Holder.BEST;
  }

  /** Made at first use. */
  final class Holder {
    private static final Logger LOG = LoggerFactory.getLogger(Kernels.class);
    private static final Kernels BEST = choose();

    private Holder() {}

    private static Kernels choose() {
      if (!VectorModule.isUsable()) {
        return new ScalarKernels();
      }
      LOG.info("vectors are compared by {} numbers at a time", VectorApiKernels.LANES);
      return new WarmingKernels(new VectorApiKernels(), VectorApiKernels.LANES, System::nanoTime);
    }
  }
}
