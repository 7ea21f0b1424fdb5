package io.sampo.storage.quantization;

import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;

/**
 * Spares scans and walks of codes the Vector API until the JVM has optimised it: before that it is
 * many times slower than plain Java. Meanwhile it gets a few blocks, which warm it up and tell its
 * speed. Estimates are the same bits either way.
 */
final class WarmingSignKernels implements SignKernels {
  /** One block of so many goes to a kernel that is still slow. */
  static final int BLOCKS_PER_PROBE = 32;

  // Optimised kernels stay well below these limits, the others far above.
  private static final long MOST_NANOS_OF_BLOCK = 700;
  private static final long MOST_NANOS_OF_DIMENSION = 6;

  private final SignKernels simd;
  private final SignKernels plain = new ScalarSignKernels();
  private final LongSupplier nanoTime;
  private final Probes estimates = new Probes();
  private final Probes bounds = new Probes();

  WarmingSignKernels(SignKernels simd, LongSupplier nanoTime) {
    this.simd = simd;
    this.nanoTime = nanoTime;
  }

  /** Of one kernel. Not synchronised: a thread that misses the news finds it out itself. */
  private final class Probes {
    private int calls;
    private boolean isFast;

    boolean isSpared() {
      return !isFast && calls++ % BLOCKS_PER_PROBE != 0;
    }

    /** A busy machine only puts the change off: one quick probe is enough. */
    void note(long startNanos, long mostNanos) {
      if (!isFast && nanoTime.getAsLong() - startNanos < mostNanos) {
        isFast = true;
      }
    }
  }

  /** Whether the kernel for estimates has been seen to be fast. */
  boolean estimatesFast() {
    return estimates.isFast;
  }

  /** Whether both kernels of a scan have been seen to be fast. */
  boolean isOver() {
    return estimates.isFast && bounds.isFast;
  }

  @Override
  public int estimate(
      SignQuery query, MemorySegment block, long offset, float middle, float floor) {
    if (estimates.isSpared()) {
      return plain.estimate(query, block, offset, middle, floor);
    }
    long start = nanoTime.getAsLong();
    int above = simd.estimate(query, block, offset, middle, floor);
    estimates.note(start, MOST_NANOS_OF_BLOCK + MOST_NANOS_OF_DIMENSION * query.rotated.length);
    return above;
  }

  @Override
  public float bound(
      SignQuery query, MemorySegment errors, long offset, float slack, float[] into, int to) {
    if (bounds.isSpared()) {
      return plain.bound(query, errors, offset, slack, into, to);
    }
    long start = nanoTime.getAsLong();
    float highest = simd.bound(query, errors, offset, slack, into, to);
    bounds.note(start, MOST_NANOS_OF_BLOCK);
    return highest;
  }

  @Override
  public void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums) {
    simd.encode(middle, vector, block, offset, place, sums);
  }

  @Override
  public void butterfly(float[] numbers, int count, int half) {
    simd.butterfly(numbers, count, half);
  }
}
