package io.sampo.storage.quantization;

import io.sampo.storage.vector.KernelGate;
import java.lang.foreign.MemorySegment;

/** The 4-bit kernels while their {@link KernelGate} is closed. */
final class JitAwareFourBitKernels implements FourBitKernels {
  private static final FourBitKernels SCALAR = new NonSimdFourBitKernels();
  private static final FourBitKernels CLOSED = new JitAwareFourBitKernels();
  private static final KernelGate<FourBitKernels> GATE =
      new KernelGate<>(FourBitKernels::best, SCALAR);

  /** A sample has a group of four rows and a single one, which the kernels treat differently. */
  private static final int SAMPLE_ROWS = 5;

  private JitAwareFourBitKernels() {}

  static FourBitKernels current() {
    var simd = GATE.compiled();
    return simd == null ? CLOSED : simd;
  }

  @Override
  public int dot(short[] query, MemorySegment levels, long offset, int size) {
    if (GATE.isDue()) {
      var own = query.clone();
      var rows = new int[SAMPLE_ROWS];
      var sums = new int[SAMPLE_ROWS];
      GATE.train(kernels -> kernels.dots(own, levels, offset, 0, size, rows, SAMPLE_ROWS, sums));
    }
    return SCALAR.dot(query, levels, offset, size);
  }
}
