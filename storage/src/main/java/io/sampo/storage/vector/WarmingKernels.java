package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;

/**
 * Spares scans the Vector API until the JVM has optimised it: before that it is many times slower
 * than plain Java. Meanwhile it gets a few rows of each scan, which warm it up and tell its speed,
 * and {@link LaneSums} the others. Scores are the same bits either way.
 */
final class WarmingKernels implements Kernels {
  /** One row of so many goes to kernels that are still slow. */
  private static final int ROWS_PER_PROBE = 32;

  // Optimised kernels stay well below these limits, the others far above.
  private static final long MOST_NANOS_OF_ROW = 200;
  private static final long MOST_NANOS_OF_NUMBER = 4;

  private final Kernels simd;
  private final int lanes;
  private final LongSupplier nanoTime;

  /** By distance. Not synchronised: a thread that misses the news finds it out itself. */
  private final boolean[] isFast = new boolean[Distance.values().length];

  WarmingKernels(Kernels simd, int lanes, LongSupplier nanoTime) {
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
    var plain = new LaneSums(distance, query, lanes);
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
    var plain = new LaneSums(distance, query, lanes);
    for (int i = probed; i < count; i++) {
      scores[i] = plain.score(rows, (long) at[i] * query.length * Float.BYTES);
    }
  }

  @SuppressWarnings("EnumOrdinal") // asked for each block of rows
  private boolean isFast(Distance distance) {
    return isFast[distance.ordinal()];
  }

  /** A busy machine only puts the change off: one quick probe is enough. */
  @SuppressWarnings("EnumOrdinal") // the index that isFast reads
  private void noteSpeed(Distance distance, float[] query, int rows, long startNanos) {
    long most = rows * (MOST_NANOS_OF_ROW + MOST_NANOS_OF_NUMBER * query.length);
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
  public void gatherApart(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    simd.gatherApart(distance, query, rows, at, count, scores);
  }

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    return simd.between(distance, rows, offsetBytes, otherBytes, dimension);
  }
}
