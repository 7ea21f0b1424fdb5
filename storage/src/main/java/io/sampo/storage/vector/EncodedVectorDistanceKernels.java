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
  public void scan(
      Distance distance,
      float[] query,
      MemorySegment rows,
      long offsetBytes,
      int count,
      float[] scores) {
    long stride = encoding.bytes(query.length);
    for (int row = 0; row < count; row++) {
      scores[row] = score(distance, query, rows, offsetBytes + row * stride);
    }
  }

  @Override
  public void gather(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    long stride = encoding.bytes(query.length);
    for (int i = 0; i < count; i++) {
      scores[i] = score(distance, query, rows, at[i] * stride);
    }
  }

  @Override
  public void gatherScattered(
      Distance distance, float[] query, MemorySegment rows, int[] at, int count, float[] scores) {
    gather(distance, query, rows, at, count, scores);
  }

  @Override
  public float between(
      Distance distance, MemorySegment rows, long offsetBytes, long otherBytes, int dimension) {
    var one = new float[dimension];
    encoding.decode(distance, rows, offsetBytes, one);
    return score(distance, one, rows, otherBytes);
  }
}
