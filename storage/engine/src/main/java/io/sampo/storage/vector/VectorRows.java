package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * The immutable, contiguous vectors of a sealed segment with their metric: the input to a vector
 * index. Thread-safe.
 *
 * @param memory the vector data. It must be off heap, because the JIT-compiled kernels run at half
 *     speed once they have read both heap and off-heap memory.
 */
public record VectorRows(
    MemorySegment memory, int dimension, Distance distance, DenseVectorEncoding encoding) {

  public VectorRows {
    if (!memory.isNative()) {
      throw new IllegalArgumentException("vectors are kept outside the heap");
    }
  }

  public VectorRows(MemorySegment memory, int dimension, Distance distance) {
    this(memory, dimension, distance, Float32.INSTANCE);
  }

  public static long plainBytes(int dimension) {
    return Float32.INSTANCE.bytes(dimension);
  }

  public long strideBytes() {
    return encoding.bytes(dimension);
  }

  /**
   * Returns the CPU cost of scoring one vector, as the byte size of an equally costly float32
   * vector.
   */
  public long scoringCostBytes() {
    return encoding.scoringCostBytes(dimension);
  }

  /** Returns the kernels, special-casing float32 so that the JIT can inline the common case. */
  private DistanceKernels kernels() {
    return encoding instanceof Float32 ? DistanceKernels.best() : encoding.kernels();
  }

  public int count() {
    return (int) (memory.byteSize() / strideBytes());
  }

  public long offset(int row) {
    return row * strideBytes();
  }

  /** Decodes a vector into {@code values}, preprocessed for scoring. */
  public void read(int row, float[] values) {
    encoding.decode(distance, memory, offset(row), values);
  }

  /** Returns a copy of a vector, preprocessed for scoring. */
  public float[] get(int row) {
    var values = new float[dimension];
    read(row, values);
    return values;
  }

  /** Returns the stored bytes of a vector. */
  public MemorySegment bytes(int row) {
    return memory.asSlice(offset(row), strideBytes());
  }

  /** Returns the similarity of a row to a preprocessed query. */
  public float score(float[] query, int row) {
    return kernels().score(distance, query, memory, offset(row));
  }

  /** Scores the rows {@code chosen[0..count)}, which are scattered in memory. */
  public void scores(float[] query, int[] chosen, int count, float[] scores) {
    kernels().gatherScattered(distance, query, memory, chosen, count, scores);
  }

  /** Scores one row against several preprocessed queries. */
  public void scoreAll(float[][] queries, int row, float[] scores) {
    kernels().scoreAll(distance, queries, memory, offset(row), scores);
  }

  /** Returns true if a graph can link the row; see {@link VectorLimits}. */
  public boolean isIndexable(int row) {
    return VectorLimits.isIndexable(
        kernels().between(Distance.DOT, memory, offset(row), offset(row), dimension));
  }

  /** Returns the similarity of two rows. */
  public float between(int row, int other) {
    return kernels().between(distance, memory, offset(row), offset(other), dimension);
  }
}
