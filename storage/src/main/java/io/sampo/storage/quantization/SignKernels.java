package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorModule;
import java.lang.foreign.MemorySegment;

/** What is done with {@link SignCodes} most often. Stateless; any thread. */
public interface SignKernels {
  /**
   * Estimates the similarity of a query to the 32 vectors of a block, into {@link
   * SignQuery#estimates}.
   *
   * @param middle the similarity of the query to the vector around which they lie
   * @return a bit for each that is above {@code floor}
   */
  int estimate(SignQuery query, MemorySegment block, long offset, float middle, float floor);

  /**
   * How high the similarities can be if each of the last estimates is off by {@code slack} times
   * its error, into {@code bounds} from {@code to} on.
   *
   * @return the highest
   */
  float bound(
      SignQuery query, MemorySegment errors, long offset, float slack, float[] bounds, int to);

  /**
   * Puts the signs of {@code vector - middle} to a place of the block whose signs begin at {@code
   * offset}, and four sums into {@code sums}: the difference squared, its absolute values, the
   * middle times the difference, the middle times the signs.
   */
  void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums);

  /**
   * Replaces every two numbers that lie {@code half} apart by their sum and their difference, in
   * stretches of twice that.
   */
  void butterfly(float[] numbers, int count, int half);

  /** The fastest there is on this machine; all come to the same estimates. */
  static SignKernels best() {
    return Holder.BEST;
  }

  /** The fastest for many blocks at this moment: to be asked for anew for each scan. */
  static SignKernels forScan() {
    return Holder.WARMING.isOver() ? Holder.BEST : Holder.WARMING;
  }

  /** The same for a walk along a graph, which needs estimates alone. */
  static SignKernels forWalk() {
    return Holder.WARMING.estimatesFast() ? Holder.BEST : Holder.WARMING;
  }

  /** Made at first use. */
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
