package io.sampo.storage.quantization;

import java.lang.foreign.MemorySegment;
import java.util.function.LongSupplier;

/**
 * Uses scalar 1-bit kernels until the JIT has compiled the Vector API ones, which are many times
 * slower before that. Meanwhile a few blocks go to the SIMD kernels to warm them up and time them.
 * Results are bit-identical either way.
 */
final class JitAwareBinaryQuantizedKernels implements BinaryQuantizedKernels {
  /**
   * Until the SIMD kernel is JIT-compiled, it scores only one block in this many, to warm it up.
   */
  static final int BLOCKS_PER_PROBE = 32;

  // A SIMD call that finishes within these limits counts as JIT-compiled. Interpreted calls are far
  // slower.
  private static final long MAX_NANOS_PER_BLOCK = 700;
  private static final long MAX_NANOS_PER_DIMENSION = 6;

  private final BinaryQuantizedKernels simd;
  private final BinaryQuantizedKernels plain = new NonSimdBinaryKernels();
  private final LongSupplier nanoTime;
  private final Probes estimates = new Probes();
  private final Probes bounds = new Probes();

  JitAwareBinaryQuantizedKernels(BinaryQuantizedKernels simd, LongSupplier nanoTime) {
    this.simd = simd;
    this.nanoTime = nanoTime;
  }

  /**
   * One SIMD kernel's JIT warm-up state. It needs no synchronization, because a thread that reads a
   * stale value only times the kernel again.
   */
  private final class Probes {
    private int calls;
    private boolean isFast;

    boolean isSpared() {
      return !isFast && calls++ % BLOCKS_PER_PROBE != 0;
    }

    /** Marks the SIMD kernel as JIT-compiled if the timed call took less than {@code maxNanos}. */
    void note(long startNanos, long maxNanos) {
      if (!isFast && nanoTime.getAsLong() - startNanos < maxNanos) {
        isFast = true;
      }
    }
  }

  /** Returns true once timing shows that the SIMD kernel for score estimates is JIT-compiled. */
  boolean estimatesFast() {
    return estimates.isFast;
  }

  /** Returns true once timing shows that both SIMD kernels used by scans are JIT-compiled. */
  boolean isOver() {
    return estimates.isFast && bounds.isFast;
  }

  @Override
  public int estimate(
      BinaryQuantizedQuery query, MemorySegment block, long offset, float middle, float floor) {
    if (estimates.isSpared()) {
      return plain.estimate(query, block, offset, middle, floor);
    }
    long start = nanoTime.getAsLong();
    int above = simd.estimate(query, block, offset, middle, floor);
    estimates.note(start, MAX_NANOS_PER_BLOCK + MAX_NANOS_PER_DIMENSION * query.rotated.length);
    return above;
  }

  @Override
  public float bound(
      BinaryQuantizedQuery query,
      MemorySegment errors,
      long offset,
      float slack,
      float[] into,
      int to) {
    if (bounds.isSpared()) {
      return plain.bound(query, errors, offset, slack, into, to);
    }
    long start = nanoTime.getAsLong();
    float highest = simd.bound(query, errors, offset, slack, into, to);
    bounds.note(start, MAX_NANOS_PER_BLOCK);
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
