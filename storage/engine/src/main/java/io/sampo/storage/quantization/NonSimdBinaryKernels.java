package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Non-SIMD 1-bit kernels, used while the Vector API is unavailable or not yet JIT-compiled. */
public final class NonSimdBinaryKernels implements BinaryQuantizedKernels {

  @Override
  public int estimate(
      BinaryQuantizedQuery query, MemorySegment block, long offset, float middle, float floor) {
    // Before JIT compilation, an array is many times faster to read than a memory segment.
    var tables = query.tables;
    var signs = query.signs();
    MemorySegment.copy(
        block,
        ValueLayout.JAVA_BYTE,
        offset + BinaryQuantizedBlockEncoder.BITS,
        signs,
        0,
        signs.length);
    int above = 0;
    for (int place = 0; place < BinaryQuantizedBlockEncoder.BLOCK; place++) {
      int sum = 0;
      int lane = BinaryQuantizedBlockEncoder.lane(place);
      var shift = place < 16 ? 0 : 4;
      for (int table = 0; table < tables.length; table += 16) {
        sum += tables[table + ((signs[table + lane] >> shift) & 15)];
      }
      float signed = sum * query.step + query.offset;
      var estimate =
          block.get(FLOAT, offset + BinaryQuantizedBlockEncoder.TIMES + 4L * place) * signed
              + (block.get(FLOAT, offset + 4L * place) * query.weight + middle);
      query.estimates[place] = estimate;
      if (estimate > floor) {
        above |= 1 << place;
      }
    }
    return above;
  }

  @Override
  public float bound(
      BinaryQuantizedQuery query,
      MemorySegment errors,
      long offset,
      float slack,
      float[] bounds,
      int to) {
    float highest = Float.NEGATIVE_INFINITY;
    for (int place = 0; place < BinaryQuantizedBlockEncoder.BLOCK; place++) {
      var error = errors.get(FLOAT, offset + 4L * place);
      bounds[to + place] = error * slack + query.estimates[place];
      highest = Math.max(highest, bounds[to + place]);
    }
    return highest;
  }

  @Override
  public void encode(
      float[] middle, float[] vector, MemorySegment block, long offset, int place, float[] sums) {
    float squares = 0;
    float absolutes = 0;
    float product = 0;
    float signed = 0;
    var shift = place < 16 ? 0 : 4;
    var at = offset + BinaryQuantizedBlockEncoder.lane(place);
    for (int i = 0; i < middle.length; i += 4, at += 16) {
      int signs = 0;
      for (int j = i; j < i + 4; j++) {
        float gap = vector[j] - middle[j];
        squares += gap * gap;
        absolutes += Math.abs(gap);
        product += middle[j] * gap;
        signed += gap >= 0 ? middle[j] : -middle[j];
        signs |= gap >= 0 ? 1 << (j - i) : 0;
      }
      BinaryQuantizedBlockEncoder.set(block, at, shift, signs);
    }
    sums[0] = squares;
    sums[1] = absolutes;
    sums[2] = product;
    sums[3] = signed;
  }

  @Override
  public void butterfly(float[] numbers, int count, int half) {
    for (int start = 0; start < count; start += 2 * half) {
      for (int i = start; i < start + half; i++) {
        float a = numbers[i];
        float b = numbers[i + half];
        numbers[i] = a + b;
        numbers[i + half] = a - b;
      }
    }
  }
}
