package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Scores rows without SIMD, bit-identically to {@link VectorApiKernels#score}, by emulating its
 * lanes and summation order. Not thread-safe.
 */
final class BitExactScalarScorer {
  private static final int ACCUMULATORS = 4;

  private final Distance distance;
  private final int lanes;
  private final int dimension;

  // The query and the row are zero-padded to whole SIMD vectors, to emulate a masked load.
  private final float[] query;
  private final float[] row;

  /** The lanes of all accumulators, concatenated. */
  private final float[] sums;

  BitExactScalarScorer(Distance distance, float[] query, int lanes) {
    this.distance = distance;
    this.lanes = lanes;
    this.dimension = query.length;
    this.query = Arrays.copyOf(query, Math.ceilDiv(dimension, lanes) * lanes);
    this.row = new float[this.query.length];
    this.sums = new float[ACCUMULATORS * lanes];
  }

  /** Scores the row at {@code offsetBytes}. */
  float score(MemorySegment rows, long offsetBytes) {
    MemorySegment.copy(rows, FLOAT, offsetBytes, row, 0, dimension);
    Arrays.fill(sums, 0);
    int i = 0;
    for (; i + sums.length <= dimension; i += sums.length) {
      add(i, 0, sums.length);
    }
    for (; i + lanes <= dimension; i += lanes) {
      add(i, 0, lanes);
    }
    if (i < dimension) {
      add(i, lanes, lanes);
    }
    return distance == Distance.COSINE || distance == Distance.DOT ? total() : -total();
  }

  /**
   * Adds the distance terms of {@code count} dimensions, starting at dimension {@code from}, to the
   * accumulator lanes starting at index {@code into}.
   */
  private void add(int from, int into, int count) {
    switch (distance) {
      case COSINE, DOT -> {
        for (int i = 0; i < count; i++) {
          sums[into + i] = CpuFeatures.multiplyAdd(query[from + i], row[from + i], sums[into + i]);
        }
      }
      case EUCLID -> {
        for (int i = 0; i < count; i++) {
          float gap = query[from + i] - row[from + i];
          sums[into + i] = CpuFeatures.multiplyAdd(gap, gap, sums[into + i]);
        }
      }
      case MANHATTAN -> {
        for (int i = 0; i < count; i++) {
          sums[into + i] += Math.abs(query[from + i] - row[from + i]);
        }
      }
    }
  }

  private float total() {
    for (int i = 0; i < lanes; i++) {
      sums[i] = (sums[i] + sums[lanes + i]) + (sums[2 * lanes + i] + sums[3 * lanes + i]);
    }
    for (int half = lanes / 2; half > 0; half /= 2) {
      for (int i = 0; i < half; i++) {
        sums[i] += sums[half + i];
      }
    }
    return sums[0];
  }
}
