package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.SHORT;

import java.lang.foreign.MemorySegment;

/** The {@code float16} encoding: IEEE 754 half precision, rounded to nearest. */
record Float16() implements DenseVectorEncoding {
  static final Float16 INSTANCE = new Float16();
  private static final DistanceKernels KERNELS = new EncodedVectorDistanceKernels(INSTANCE);

  @Override
  public long bytes(int dimension) {
    return (long) dimension * Short.BYTES;
  }

  @Override
  public void encode(float[] values, MemorySegment memory) {
    for (int i = 0; i < values.length; i++) {
      memory.set(SHORT, (long) i * Short.BYTES, Float.floatToFloat16(values[i]));
    }
  }

  @Override
  public void decode(MemorySegment memory, long offsetBytes, float[] values) {
    for (int i = 0; i < values.length; i++) {
      values[i] = Float.float16ToFloat(memory.get(SHORT, offsetBytes + (long) i * Short.BYTES));
    }
  }

  @Override
  public float[] extreme(float[] rounded, boolean longest) {
    var extreme = new float[rounded.length];
    for (int i = 0; i < rounded.length; i++) {
      float magnitude = Math.abs(rounded[i]);
      int bits = Float.floatToFloat16(magnitude);
      float neighbor = Float.float16ToFloat((short) (longest ? bits + 1 : Math.max(0, bits - 1)));
      extreme[i] = Math.copySign(Math.nextAfter((magnitude + neighbor) / 2, magnitude), rounded[i]);
    }
    return extreme;
  }

  @Override
  public DistanceKernels kernels() {
    return KERNELS;
  }
}
