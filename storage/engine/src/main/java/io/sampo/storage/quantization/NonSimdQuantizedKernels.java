package io.sampo.storage.quantization;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Non-SIMD quantization kernels: the fallback without the Vector API, and the test baseline. */
final class NonSimdQuantizedKernels implements QuantizedKernels {
  @Override
  public int twoBits(short[] numbers, MemorySegment levels, long offset) {
    int sum = 0;
    long at = offset;
    for (int from = 0; from < numbers.length; at += GROUP) {
      for (int shift = 0; shift < Byte.SIZE; shift += 2, from += GROUP) {
        for (int i = 0; i < GROUP; i++) {
          sum += ((levels.get(ValueLayout.JAVA_BYTE, at + i) >> shift) & 3) * numbers[from + i];
        }
      }
    }
    return sum;
  }

  @Override
  public int bytes(short[] numbers, MemorySegment levels, long offset) {
    int sum = 0;
    for (int i = 0; i < numbers.length; i++) {
      sum += levels.get(ValueLayout.JAVA_BYTE, offset + i) * numbers[i];
    }
    return sum;
  }

  @Override
  public void decode(
      float[] middle, float times, MemorySegment levels, long offset, float[] vector) {
    for (int i = 0; i < middle.length; i++) {
      int odd = 2 * levels.get(ValueLayout.JAVA_BYTE, offset + i) + 1;
      vector[i] = times * odd + middle[i];
    }
  }
}
