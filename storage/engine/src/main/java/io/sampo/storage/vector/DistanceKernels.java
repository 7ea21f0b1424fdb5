package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * Distance kernels that score one query against many rows per call. Rows are packed little-endian
 * float32 with the query's dimension. Stateless and thread-safe.
 *
 * <p>Rows must be off heap. Once the Vector API has seen a heap segment, the JIT compiles all its
 * reads for both kinds, and a graph build takes about twice as long.
 *
 * <p>Scores are internal similarities, where higher is better: the dot product, −Σ(a−b)² for
 * Euclid, −Σ|a−b| for Manhattan. {@link SimilarityToScoreConverter} converts them for clients.
 */
public interface DistanceKernels {
  default long rowBytes(int dimension) {
    return (long) dimension * Float.BYTES;
  }

  /** Scores {@code count} consecutive rows from {@code offsetBytes} into {@code scores}. */
  default void scan(
      Distance distance,
      float[] query,
      MemorySegment rows,
      long offsetBytes,
      int count,
      float[] scores) {
    long stride = rowBytes(query.length);
    for (int row = 0; row < count; row++) {
      scores[row] = score(distance, query, rows, offsetBytes + row * stride);
    }
  }

  /** Scores the rows numbered {@code at[0..count)} within {@code rows} into {@code scores}. */
  default void gather(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    long stride = rowBytes(query.length);
    for (int i = 0; i < count; i++) {
      scores[i] = score(distance, query, rows, at[i] * stride);
    }
  }

  /** Scores the row at {@code offsetBytes}. */
  float score(Distance distance, float[] query, MemorySegment rows, long offsetBytes);

  /**
   * Scores one row against several queries of equal dimension. Because of rounding, the scores may
   * differ slightly from those of the other methods.
   */
  default void scoreAll(
      Distance distance, float[][] queries, MemorySegment rows, long offsetBytes, float[] scores) {
    for (int i = 0; i < queries.length; i++) {
      scores[i] = score(distance, queries[i], rows, offsetBytes);
    }
  }

  /**
   * Scores the scattered rows {@code at[0..count)}, several at once to hide memory latency. Because
   * of rounding, the scores may differ slightly from those of the other methods.
   */
  default void gatherScattered(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    gather(distance, query, rows, at, count, scores);
  }

  /** Returns the similarity of two stored rows. */
  float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension);

  /** Returns the fastest implementation for this machine. */
  static DistanceKernels best() {
    return Holder.BEST;
  }

  final class Holder {
    private static final DistanceKernels BEST =
        VectorApiAvailability.isUsable() ? new AdaptiveDistanceKernels() : new ScalarKernels();

    private Holder() {}
  }
}
