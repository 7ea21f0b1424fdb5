package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;
import static io.sampo.storage.io.LittleEndian.SHORT;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The encoding of the {@code turbo} datatypes. Each block of 64 values holds a float32 scale
 * followed by 4-, 8- or 16-bit integers. The value of largest magnitude maps to the most negative
 * integer. That integer's magnitude is a power of two, so re-encoding finds the same scale.
 */
final class BlockQuantizedEncoding implements DenseVectorEncoding {
  static final BlockQuantizedEncoding OF_4_BITS = new BlockQuantizedEncoding(4);
  static final BlockQuantizedEncoding OF_8_BITS = new BlockQuantizedEncoding(8);
  static final BlockQuantizedEncoding OF_16_BITS = new BlockQuantizedEncoding(16);

  private static final int BLOCK = 64;

  private final int bits;

  private final DistanceKernels kernels = new EncodedVectorDistanceKernels(this);

  private BlockQuantizedEncoding(int bits) {
    this.bits = bits;
  }

  @Override
  public long bytes(int dimension) {
    int rest = dimension % BLOCK;
    return dimension / BLOCK * blockBytes(BLOCK) + (rest == 0 ? 0 : blockBytes(rest));
  }

  private long blockBytes(int numbers) {
    return Float.BYTES + ((long) numbers * bits + Byte.SIZE - 1) / Byte.SIZE;
  }

  private int lowest() {
    return -1 << (bits - 1);
  }

  @Override
  public void encode(float[] values, MemorySegment memory) {
    long at = 0;
    for (int from = 0; from < values.length; from += BLOCK) {
      int to = Math.min(values.length, from + BLOCK);
      float step = largest(values, from, to) / lowest();
      memory.set(FLOAT, at, step);
      for (int i = from; i < to; i++) {
        write(memory, at + Float.BYTES, i - from, code(values[i], step));
      }
      at += blockBytes(to - from);
    }
  }

  /** Returns a block's first value of the largest magnitude. */
  private static float largest(float[] values, int from, int to) {
    float largest = 0;
    for (int i = from; i < to; i++) {
      largest = Math.abs(values[i]) > Math.abs(largest) ? values[i] : largest;
    }
    return largest;
  }

  private int code(float value, float step) {
    return step == 0 ? 0 : Math.clamp(Math.round(value / step), lowest(), ~lowest());
  }

  /** Leaves each block's largest value as it is, because that sets the scale. */
  @Override
  public float[] extreme(float[] rounded, boolean longest) {
    var extreme = rounded.clone();
    for (int from = 0; from < rounded.length; from += BLOCK) {
      int to = Math.min(rounded.length, from + BLOCK);
      float largest = largest(rounded, from, to);
      float step = largest / lowest();
      float limit = Math.nextDown(Math.abs(largest));
      boolean hasScale = false;
      for (int i = from; i < to && step != 0; i++) {
        int code = code(rounded[i], step);
        if (rounded[i] == largest && (longest || !hasScale)) {
          hasScale = true;
          continue;
        }
        // The highest code also takes the values that are clamped to it.
        float codes = Math.abs(code) + (longest ? (code == ~lowest() ? 1 : 0.5f) : -0.5f);
        float value = Math.copySign(Math.clamp(codes * Math.abs(step), 0, limit), rounded[i]);
        while (code(value, step) != code) {
          value = Math.nextAfter(value, rounded[i]);
        }
        extreme[i] = value;
      }
    }
    return extreme;
  }

  private void write(MemorySegment memory, long at, int index, int code) {
    switch (bits) {
      case 16 -> memory.set(SHORT, at + (long) index * Short.BYTES, (short) code);
      case 8 -> memory.set(ValueLayout.JAVA_BYTE, at + index, (byte) code);
      default -> {
        long place = at + index / 2;
        int low = index % 2 == 0 ? code & 0xF : memory.get(ValueLayout.JAVA_BYTE, place) & 0xF;
        int high = index % 2 == 0 ? 0 : code;
        memory.set(ValueLayout.JAVA_BYTE, place, (byte) (high << 4 | low));
      }
    }
  }

  /** Decodes one value. Zero times a negative scale gives -0.0, which adding 0.0 turns into 0.0. */
  private static float number(float step, int code) {
    return step * code + 0.0f;
  }

  @Override
  public void decode(MemorySegment memory, long offsetBytes, float[] values) {
    long at = offsetBytes;
    for (int from = 0; from < values.length; from += BLOCK) {
      int to = Math.min(values.length, from + BLOCK);
      float step = memory.get(FLOAT, at);
      long codes = at + Float.BYTES;
      switch (bits) {
        case 16 -> {
          for (int i = from; i < to; i++) {
            values[i] = number(step, memory.get(SHORT, codes + (long) (i - from) * Short.BYTES));
          }
        }
        case 8 -> {
          for (int i = from; i < to; i++) {
            values[i] = number(step, memory.get(ValueLayout.JAVA_BYTE, codes + i - from));
          }
        }
        default -> {
          for (int i = from; i < to; i++) {
            int both = memory.get(ValueLayout.JAVA_BYTE, codes + (i - from) / 2);
            values[i] = number(step, (i - from) % 2 == 0 ? both << 28 >> 28 : both >> 4);
          }
        }
      }
      at += blockBytes(to - from);
    }
  }

  /** Returns the query unchanged, so that only the stored vectors have a quantization error. */
  @Override
  public float[] ofQuery(float[] values) {
    return values;
  }

  @Override
  public DistanceKernels kernels() {
    return kernels;
  }
}
