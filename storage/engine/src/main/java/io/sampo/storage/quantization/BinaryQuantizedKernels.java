package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorApiAvailability;
import java.lang.foreign.MemorySegment;

/** The hot loops for encoding and scoring binary-quantized vectors. Stateless and thread-safe. */
public interface BinaryQuantizedKernels {
  /**
   * Estimates a query's similarity to each of the 32 binary-quantized vectors in a block, and
   * stores the results in {@link BinaryQuantizedQuery#estimates}.
   *
   * @param middle the query's similarity to the vector that they were quantized relative to
   * @return a bit mask of the estimates above {@code floor}
   */
  int estimate(
      BinaryQuantizedQuery query, MemorySegment block, long offset, float middle, float floor);

  /**
   * Turns the 32 score estimates of the most recently scored block into upper bounds by adding
   * {@code slack} standard errors. Writes them to {@code bounds} from index {@code to}, and returns
   * the highest.
   */
  float bound(
      BinaryQuantizedQuery query,
      MemorySegment errors,
      long offset,
      float slack,
      float[] bounds,
      int to);

  /**
   * Writes the sign bits of the residual {@code vector - middle} at index {@code place} of a
   * 32-vector block. Stores in {@code sums} the residual's squared L2 norm and L1 norm, and the dot
   * products of {@code middle} with the residual and with its signs.
   */
  void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums);

  /**
   * Runs one stage of a Hadamard transform. Each pair of values whose indexes differ by {@code
   * half} is replaced by its sum and its difference.
   */
  void butterfly(float[] numbers, int count, int half);

  /** Returns the fastest implementation for this machine. All give identical estimates. */
  static BinaryQuantizedKernels best() {
    return Holder.BEST;
  }

  /**
   * Returns the kernels that are fastest for estimates now. Call this for every search, because the
   * SIMD kernels become the fastest only after JIT compilation.
   */
  static BinaryQuantizedKernels forEstimates() {
    return VectorApiAvailability.isUsableForConversions()
        ? JitAwareBinaryQuantizedKernels.forEstimates()
        : best();
  }

  /** Like {@link #forEstimates}, for {@link #butterfly}. */
  static BinaryQuantizedKernels forRotations() {
    return VectorApiAvailability.isUsableForConversions()
        ? JitAwareBinaryQuantizedKernels.forRotations()
        : best();
  }

  final class Holder {
    private static final BinaryQuantizedKernels BEST =
        VectorApiAvailability.isUsableForConversions()
            ? new VectorApiSignKernels()
            : new NonSimdBinaryKernels();

    private Holder() {}
  }
}
