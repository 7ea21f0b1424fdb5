package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import java.lang.foreign.MemorySegment;

/** The {@code float32} encoding, which stores values unchanged. */
record Float32() implements DenseVectorEncoding {
  static final Float32 INSTANCE = new Float32();

  @Override
  public long bytes(int dimension) {
    return (long) dimension * Float.BYTES;
  }

  @Override
  public void encode(float[] values, MemorySegment memory) {
    MemorySegment.copy(values, 0, memory, FLOAT, 0, values.length);
  }

  @Override
  public void decode(MemorySegment memory, long offsetBytes, float[] values) {
    MemorySegment.copy(memory, FLOAT, offsetBytes, values, 0, values.length);
  }

  @Override
  public long scoringCostBytes(int dimension) {
    return bytes(dimension);
  }

  @Override
  public float[] rounded(float[] values) {
    return values;
  }

  @Override
  public DistanceKernels kernels() {
    return DistanceKernels.best();
  }
}
