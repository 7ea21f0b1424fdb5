package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.LONG;

import io.sampo.storage.vector.VectorApiAvailability;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Integer dot products between the levels of {@link QuantizedVectorEncoder} and a quantized query.
/// Stateless and thread-safe; all implementations return identical sums.
///
/// | bits | layout of the levels |
/// |---|---|
/// | 1 | in order, 64 per long |
/// | 2, 4 | in groups of 16 bytes: the lowest bits hold 16 dimensions, the next bits the next 16 |
/// | 8 | in order, minus 128 |
interface QuantizedKernels {
  /** Bias that turns 8-bit quantized values into signed bytes. */
  int SIGNED = 128;

  int GROUP = 16;

  /** Returns the dot product of a query ({@code numbers}, ±127) and a 2-bit vector. */
  int twoBits(short[] numbers, MemorySegment levels, long offset);

  /** Returns the dot product of a query ({@code numbers}) and a signed 8-bit vector. */
  int bytes(short[] numbers, MemorySegment levels, long offset);

  /**
   * Dequantizes an 8-bit vector into {@code vector}; {@code middle} is the centroid and {@code
   * times} half the quantization step.
   */
  void decode(float[] middle, float times, MemorySegment levels, long offset, float[] vector);

  /**
   * Returns the dot product of a 4-bit query and a 1-bit vector ({@code levels}), by popcount.
   *
   * @param planes the query as four bit planes per 64 dimensions, from the lowest bit to the sign
   *     bit
   */
  static int signs(long[] planes, MemorySegment levels, long offset) {
    int ones = 0;
    int twos = 0;
    int fours = 0;
    int negatives = 0;
    long at = offset;
    for (int i = 0; i != planes.length; i += PLANES, at += Long.BYTES) {
      long signs = levels.get(LONG, at);
      ones += Long.bitCount(signs & planes[i]);
      twos += Long.bitCount(signs & planes[i + 1]);
      fours += Long.bitCount(signs & planes[i + 2]);
      negatives += Long.bitCount(signs & planes[i + 3]);
    }
    return ones + 2 * twos + 4 * fours - 8 * negatives;
  }

  int PLANES = 4;

  /** Bit-packs a vector's quantized values ({@code levels}) into the layout that kernels read. */
  static void pack(int bits, int[] levels, MemorySegment memory, long offset) {
    switch (bits) {
      case 8 -> {
        for (int i = 0; i < levels.length; i++) {
          memory.set(ValueLayout.JAVA_BYTE, offset + i, (byte) (levels[i] - SIGNED));
        }
      }
      case 1 -> {
        for (int from = 0; from < levels.length; from += Long.SIZE) {
          long signs = 0;
          for (int i = 0; i < Long.SIZE; i++) {
            signs |= (long) levels[from + i] << i;
          }
          memory.set(LONG, offset + from / Byte.SIZE, signs);
        }
      }
      default -> {
        int inGroup = GROUP * Byte.SIZE / bits;
        for (int from = 0; from < levels.length; from += inGroup) {
          for (int i = 0; i < GROUP; i++) {
            int all = 0;
            for (int shift = 0, at = from + i; shift < Byte.SIZE; shift += bits, at += GROUP) {
              all |= levels[at] << shift;
            }
            memory.set(
                ValueLayout.JAVA_BYTE, offset + (long) from * bits / Byte.SIZE + i, (byte) all);
          }
        }
      }
    }
  }

  /** Returns the fastest implementation for this machine. */
  static QuantizedKernels best() {
    return Holder.BEST;
  }

  final class Holder {
    private static final QuantizedKernels BEST =
        VectorApiAvailability.isUsableForConversions()
            ? new VectorApiQuantizedKernels()
            : new NonSimdQuantizedKernels();

    private Holder() {}
  }
}
