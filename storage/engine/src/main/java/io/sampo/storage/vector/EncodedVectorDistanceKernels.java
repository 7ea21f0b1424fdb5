package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/** Scores rows that are not float32 by decoding each into a thread-local buffer. */
final class EncodedVectorDistanceKernels implements DistanceKernels {
  private final DistanceKernels kernels = DistanceKernels.best();
  private final DenseVectorEncoding encoding;

  EncodedVectorDistanceKernels(DenseVectorEncoding encoding) {
    this.encoding = encoding;
  }

  @Override
  public float score(Distance distance, float[] query, MemorySegment rows, long offsetBytes) {
    return kernels.score(distance, query, decoded(distance, query.length, rows, offsetBytes), 0);
  }

  @Override
  public void scoreAll(
      Distance distance, float[][] queries, MemorySegment rows, long offsetBytes, float[] scores) {
    kernels.scoreAll(
        distance, queries, decoded(distance, queries[0].length, rows, offsetBytes), 0, scores);
  }

  private MemorySegment decoded(
      Distance distance, int dimension, MemorySegment rows, long offsetBytes) {
    var scratch = ScratchBuffers.own();
    var values = scratch.values(dimension);
    encoding.decode(distance, rows, offsetBytes, values);
    var memory = scratch.memory(Float32.INSTANCE.bytes(values.length));
    Float32.INSTANCE.encode(values, memory);
    return memory;
  }

  @Override
  public long rowBytes(int dimension) {
    return encoding.bytes(dimension);
  }

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    var one = new float[dimension];
    encoding.decode(distance, rows, offsetBytes, one);
    return score(distance, one, rows, otherBytes);
  }
}
