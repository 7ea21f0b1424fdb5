package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorApiAvailability;
import java.lang.foreign.MemorySegment;

/** The hot loops for encoding and scoring binary-quantized vectors. Stateless and thread-safe. */
public interface BinaryQuantizedKernels {
  /**
   * Estimates a query's similarity to a block of 32 binary-quantized vectors, into {@link
   * BinaryQuantizedQuery#estimates}.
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

  /** Runs one Hadamard stage: replaces each pair {@code half} apart by its sum and difference. */
  void butterfly(float[] numbers, int count, int half);

  /** Returns the fastest implementation for this machine. All give identical estimates. */
  static BinaryQuantizedKernels best() {
    return Holder.BEST;
  }

  /** Returns the fastest scan kernels. Call it per scan, as JIT warm-up changes the choice. */
  static BinaryQuantizedKernels forScan() {
    return Holder.WARMING.isOver() ? Holder.BEST : Holder.WARMING;
  }

  /** Returns the currently fastest kernels for a graph search; JIT warm-up changes the choice. */
  static BinaryQuantizedKernels forWalk() {
    return Holder.WARMING.estimatesFast() ? Holder.BEST : Holder.WARMING;
  }

  final class Holder {
    private static final BinaryQuantizedKernels BEST =
        VectorApiAvailability.isUsableForConversions()
            ? new VectorApiSignKernels()
            : new NonSimdBinaryKernels();
    private static final JitWarmupBinaryKernels WARMING =
        new JitWarmupBinaryKernels(BEST, System::nanoTime);

    private Holder() {}
  }
}
