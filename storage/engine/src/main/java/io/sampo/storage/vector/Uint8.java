package io.sampo.storage.vector;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** The {@code uint8} encoding: values are truncated and clamped to integers from 0 to 255. */
record Uint8() implements DenseVectorEncoding {
  static final Uint8 INSTANCE = new Uint8();
  private static final DistanceKernels KERNELS = new EncodedVectorDistanceKernels(INSTANCE);
  private static final int MAX = 255;

  @Override
  public long bytes(int dimension) {
    return dimension;
  }

  @Override
  public void encode(float[] values, MemorySegment memory) {
    for (int i = 0; i < values.length; i++) {
      memory.set(ValueLayout.JAVA_BYTE, i, (byte) Math.clamp((long) values[i], 0, MAX));
    }
  }

  @Override
  public void decode(MemorySegment memory, long offsetBytes, float[] values) {
    for (int i = 0; i < values.length; i++) {
      values[i] = Byte.toUnsignedInt(memory.get(ValueLayout.JAVA_BYTE, offsetBytes + i));
    }
  }

  /** Returns true: cosine vectors are stored unnormalized, as unit vectors would truncate to 0. */
  @Override
  public boolean keepsLengths() {
    return true;
  }

  @Override
  public DistanceKernels kernels() {
    return KERNELS;
  }
}
