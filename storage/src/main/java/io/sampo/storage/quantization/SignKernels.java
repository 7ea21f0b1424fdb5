package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorModule;
import java.lang.foreign.MemorySegment;

/** The hot loops for encoding and scoring {@link SignCodes}. Stateless and thread-safe. */
public interface SignKernels {
  /**
   * Estimates a query's similarity to the 32 vectors of a block, into {@link
   * SignCodeQuery#estimates}.
   *
   * @param middle the query's similarity to the block's base vector
   * @return a bit mask of the estimates above {@code floor}
   */
  int estimate(SignCodeQuery query, MemorySegment block, long offset, float middle, float floor);

  /**
   * Writes each of the last estimates plus {@code slack} times its standard error into {@code
   * bounds}, starting at {@code to}.
   *
   * @return the highest bound
   */
  float bound(
      SignCodeQuery query, MemorySegment errors, long offset, float slack, float[] bounds, int to);

  /**
   * Writes the signs of the residual {@code vector - middle} into a slot of the block whose signs
   * start at {@code offset}. Stores four sums in {@code sums}: the squared residual, its absolute
   * values, the base times the residual, and the base times the signs.
   */
  void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums);

  /** Runs one Hadamard stage: replaces each pair {@code half} apart by its sum and difference. */
  void butterfly(float[] numbers, int count, int half);

  /** Returns the fastest implementation for this machine. All give identical estimates. */
  static SignKernels best() {
    return Holder.BEST;
  }

  /** Returns the fastest scan kernels. Call it per scan, as JIT warm-up changes the choice. */
  static SignKernels forScan() {
    return Holder.WARMING.isOver() ? Holder.BEST : Holder.WARMING;
  }

  /** Returns the currently fastest kernels for a graph search, which needs only estimates. */
  static SignKernels forWalk() {
    return Holder.WARMING.estimatesFast() ? Holder.BEST : Holder.WARMING;
  }

  /** Lazy initialization holder. */
  final class Holder {
    private static final SignKernels BEST =
        VectorModule.isUsableForConversions()
            ? new VectorApiSignKernels()
            : new ScalarSignKernels();
    private static final WarmingSignKernels WARMING =
        new WarmingSignKernels(BEST, System::nanoTime);

    private Holder() {}
  }
}
