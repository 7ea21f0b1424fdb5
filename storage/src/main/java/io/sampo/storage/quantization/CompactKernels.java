package io.sampo.storage.quantization;

import io.sampo.storage.vector.VectorModule;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// Sums of products of whole numbers: the levels of {@link CompactCodes} and a query. Stateless;
/// any thread; all come to the same sums.
///
/// | bits | how levels lie |
/// |---|---|
/// | 1 | in order, 64 in a long |
/// | 2, 4 | sixteen bytes hold the first sixteen dimensions in their lowest bits, the next sixteen above them, and so on |
/// | 8 | in order, less 128 each |
interface CompactKernels {
  /** Levels of 8 bits are signed bytes. */
  int SIGNED = 128;

  int GROUP = 16;

  ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  /** Σ level * number, of 2 or 4 bits; numbers are from -127 to 127. */
  int fields(int bits, short[] numbers, MemorySegment levels, long offset);

  /** Σ (level - 128) * number. */
  int bytes(short[] numbers, MemorySegment levels, long offset);

  /** Puts {@code middle + times * (2 * level - 255)} into {@code vector}, of levels of 8 bits. */
  void decode(float[] middle, float times, MemorySegment levels, long offset, float[] vector);

  /**
   * Σ level * number, of 1 bit.
   *
   * @param planes {@link #PLANES} longs for each 64 numbers: their lowest bits, the next ones, and
   *     last those that count negative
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

  /** Writes levels as they are read here. */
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

  /** The fastest there is on this machine. */
  static CompactKernels best() {
    return Holder.BEST;
  }

  /** Made at first use. */
  final class Holder {
    private static final CompactKernels BEST =
        VectorModule.isUsableForConversions()
            ? new VectorApiCompactKernels()
            : new ScalarCompactKernels();

    private Holder() {}
  }
}
