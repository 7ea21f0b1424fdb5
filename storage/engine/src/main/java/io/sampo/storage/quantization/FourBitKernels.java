package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorApiAvailability;
import java.lang.foreign.MemorySegment;

/**
 * Integer dot products with 4-bit quantized vectors, the hot loop of graph searches and builds. A
 * vector is read as 16-bit words of four levels each, and the query is rearranged to match, so no
 * lanes are widened. Stateless and thread-safe; all implementations return identical sums.
 */
interface FourBitKernels {
  int LEVELS_PER_WORD = 4;
  short MAX_LEVEL = 15;

  /** The number of 16-bit lanes in the widest SIMD register. */
  int MAX_LANES = 32;

  /**
   * Returns the dot product of an {@linkplain #arrange arranged} query and a 4-bit vector of {@code
   * size} dimensions.
   */
  int dot(short[] query, MemorySegment levels, long offset, int size);

  /**
   * Computes {@link #dot} for the first {@code count} of {@code rows}, whose vectors start at
   * {@code first + row * strideBytes}.
   */
  default void dots(
      short[] query,
      MemorySegment levels,
      long first,
      long strideBytes,
      int size,
      int[] rows,
      int count,
      int[] sums) {
    for (int i = 0; i < count; i++) {
      sums[i] = dot(query, levels, first + rows[i] * strideBytes, size);
    }
  }

  /**
   * Returns the array length that a query of {@code size} dimensions needs in the kernels' padded
   * layout.
   */
  static int arrangedLength(int size) {
    return Math.ceilDiv(size, LEVELS_PER_WORD * MAX_LANES) * LEVELS_PER_WORD * MAX_LANES;
  }

  /**
   * Rearranges a query, whose values are within ±127, for the 4-bit dot product. The result has
   * four padded sections, one for each nibble of a stored 16-bit word. The kernels multiply section
   * {@code k} by {@code word >>> 4k} without masking off the higher nibbles. The next section
   * contains a correction that cancels their contribution.
   */
  static void arrange(short[] query, short[] arranged) {
    int plane = arranged.length / LEVELS_PER_WORD;
    int group = QuantizedKernels.GROUP;
    for (int word = 0; word < query.length / LEVELS_PER_WORD; word++) {
      int low = 2 * word + 2 * word / group * group;
      int high = low + group;
      arranged[word] = query[low];
      arranged[plane + word] = (short) (query[high] - (query[low] << 4));
      arranged[2 * plane + word] = (short) (query[low + 1] - (query[high] << 4));
      arranged[3 * plane + word] = (short) (query[high + 1] - (query[low + 1] << 4));
    }
  }

  /** Returns the fastest implementation for this machine. */
  static FourBitKernels best() {
    return Holder.BEST;
  }

  /** Returns the kernels that are fastest now, which changes once the JIT has compiled them. */
  static FourBitKernels current() {
    return VectorApiAvailability.isUsable() ? JitAwareFourBitKernels.current() : best();
  }

  final class Holder {
    private static final FourBitKernels BEST =
        VectorApiAvailability.isUsable()
            ? new VectorApiFourBitKernels()
            : new NonSimdFourBitKernels();

    private Holder() {}
  }
}
