package io.sampo.storage.quantization;

import io.sampo.storage.vector.KernelGate;
import java.lang.foreign.MemorySegment;

/**
 * The 1-bit kernels while their {@link KernelGate} is closed. Results are bit-identical to those of
 * the SIMD kernels. Encoding has no scalar stand-in, because its sums would round differently.
 */
final class JitAwareBinaryQuantizedKernels implements BinaryQuantizedKernels {
  private static final BinaryQuantizedKernels SCALAR = new NonSimdBinaryKernels();
  private static final BinaryQuantizedKernels CLOSED = new JitAwareBinaryQuantizedKernels();

  /** Vectors are rotated before any block exists, so that kernel has a gate of its own. */
  private static final KernelGate<BinaryQuantizedKernels> ROTATIONS = newGate();

  private static final KernelGate<BinaryQuantizedKernels> ESTIMATES = newGate();

  private JitAwareBinaryQuantizedKernels() {}

  private static KernelGate<BinaryQuantizedKernels> newGate() {
    return new KernelGate<>(BinaryQuantizedKernels::best, SCALAR);
  }

  static BinaryQuantizedKernels forEstimates() {
    var simd = ESTIMATES.compiled();
    return simd == null ? CLOSED : simd;
  }

  static BinaryQuantizedKernels forRotations() {
    var simd = ROTATIONS.compiled();
    return simd == null ? CLOSED : simd;
  }

  @Override
  public int estimate(
      BinaryQuantizedQuery query, MemorySegment block, long offset, float middle, float floor) {
    if (ESTIMATES.isDue()) {
      var own = new BinaryQuantizedQuery(query.space);
      var bounds = new float[BinaryQuantizedBlockEncoder.BLOCK];
      ESTIMATES.train(kernels -> {
        var _ = kernels.estimate(own, block, offset, middle, floor);
        var _ = kernels.bound(own, block, offset, 1, bounds, 0);
      });
    }
    var simd = ESTIMATES.compiled(); // a long scan may have begun before the gate opened
    return (simd == null ? SCALAR : simd).estimate(query, block, offset, middle, floor);
  }

  @Override
  public float bound(
      BinaryQuantizedQuery query,
      MemorySegment errors,
      long offset,
      float slack,
      float[] into,
      int to) {
    return SCALAR.bound(query, errors, offset, slack, into, to);
  }

  @Override
  public void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums) {
    BinaryQuantizedKernels.best().encode(middle, vector, block, offset, place, sums);
  }

  @Override
  public void butterfly(float[] numbers, int count, int half) {
    if (ROTATIONS.isDue()) {
      var own = new float[count];
      ROTATIONS.train(kernels -> RandomRotation.transform(kernels, own, count));
    }
    SCALAR.butterfly(numbers, count, half);
  }
}
