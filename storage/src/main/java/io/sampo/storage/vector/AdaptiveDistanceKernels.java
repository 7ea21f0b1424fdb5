package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;

/**
 * Uses {@link BitExactScalarScorer} for scans until the JIT has compiled the Vector API kernels,
 * which are many times slower before that. Meanwhile a few rows of each scan go to the SIMD kernels
 * to warm them up and time them. Scores are bit-identical either way.
 */
final class AdaptiveDistanceKernels implements DistanceKernels {
  /** Until the SIMD kernels are JIT-compiled, they score only one row in this many, to warm up. */
  private static final int ROWS_PER_PROBE = 32;

  // Time limits that detect whether a SIMD kernel is JIT-compiled. Compiled kernels stay well below
  // them, and interpreted ones are far above.
  private static final long MAX_NANOS_PER_ROW = 200;
  private static final long MAX_NANOS_PER_DIMENSION = 4;

  private final DistanceKernels simd;
  private final int lanes;
  private final LongSupplier nanoTime;

  /** Per metric, true once its SIMD kernel is JIT-compiled. Unsynchronized; races are harmless. */
  private final boolean[] isFast = new boolean[Distance.values().length];

  AdaptiveDistanceKernels(DistanceKernels simd, int lanes, LongSupplier nanoTime) {
    this.simd = simd;
    this.lanes = lanes;
    this.nanoTime = nanoTime;
  }

  @Override
  public void scan(
      Distance distance,
      float[] query,
      MemorySegment rows,
      long offsetBytes,
      int count,
      float[] scores) {
    if (isFast(distance)) {
      simd.scan(distance, query, rows, offsetBytes, count, scores);
      return;
    }
    int probed = Math.ceilDiv(count, ROWS_PER_PROBE);
    long start = nanoTime.getAsLong();
    simd.scan(distance, query, rows, offsetBytes, probed, scores);
    noteSpeed(distance, query, probed, start);
    var plain = new BitExactScalarScorer(distance, query, lanes);
    for (int i = probed; i < count; i++) {
      scores[i] = plain.score(rows, offsetBytes + (long) i * query.length * Float.BYTES);
    }
  }

  @Override
  public void gather(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    if (isFast(distance)) {
      simd.gather(distance, query, rows, at, count, scores);
      return;
    }
    int probed = Math.ceilDiv(count, ROWS_PER_PROBE);
    long start = nanoTime.getAsLong();
    simd.gather(distance, query, rows, at, probed, scores);
    noteSpeed(distance, query, probed, start);
    var plain = new BitExactScalarScorer(distance, query, lanes);
    for (int i = probed; i < count; i++) {
      scores[i] = plain.score(rows, (long) at[i] * query.length * Float.BYTES);
    }
  }

  @SuppressWarnings("EnumOrdinal") // indexing by ordinal keeps this hot path fast
  private boolean isFast(Distance distance) {
    return isFast[distance.ordinal()];
  }

  /** Marks the SIMD kernel as JIT-compiled if the call timed from {@code startNanos} was fast. */
  @SuppressWarnings("EnumOrdinal") // isFast is indexed by ordinal
  private void noteSpeed(Distance distance, float[] query, int rows, long startNanos) {
    long most = rows * (MAX_NANOS_PER_ROW + MAX_NANOS_PER_DIMENSION * query.length);
    if (nanoTime.getAsLong() - startNanos < most) {
      isFast[distance.ordinal()] = true;
    }
  }

  @Override
  public float score(Distance distance, float[] query, MemorySegment rows, long offsetBytes) {
    return simd.score(distance, query, rows, offsetBytes);
  }

  @Override
  public void scoreAll(
      Distance distance, float[][] queries, MemorySegment rows, long offsetBytes, float[] scores) {
    simd.scoreAll(distance, queries, rows, offsetBytes, scores);
  }

  @Override
  public void gatherScattered(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    simd.gatherScattered(distance, query, rows, at, count, scores);
  }

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    return simd.between(distance, rows, offsetBytes, otherBytes, dimension);
  }
}
