package io.sampo.storage.quantization;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/** Non-SIMD 4-bit kernels: the fallback without the Vector API, and the test baseline. */
final class NonSimdFourBitKernels implements FourBitKernels {
  private static final ValueLayout.OfChar WORD =
      ValueLayout.JAVA_CHAR_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  @Override
  public int dot(short[] query, MemorySegment levels, long offset, int size) {
    int plane = query.length / LEVELS_PER_WORD;
    int sum = 0;
    for (int i = 0; i < size / LEVELS_PER_WORD; i++) {
      int word = levels.get(WORD, offset + 2L * i);
      sum +=
          word * query[i]
              + (word >>> 4) * query[plane + i]
              + (word >>> 8) * query[2 * plane + i]
              + (word >>> 12) * query[3 * plane + i];
    }
    return sum;
  }
}
