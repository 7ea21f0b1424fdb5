package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * Vectors of rows that come no more, one after the other in one piece of memory, and how they are
 * compared: all that an index need know of them. Any thread.
 *
 * @param memory never on the heap: code that has seen both kinds reads either at half the speed
 */
public record VectorRows(
    MemorySegment memory, int dimension, Distance distance, RowEncoding encoding) {

  public VectorRows {
    if (!memory.isNative()) {
      throw new IllegalArgumentException("vectors are kept outside the heap");
    }
  }

  /** Vectors of float32. */
  public VectorRows(MemorySegment memory, int dimension, Distance distance) {
    this(memory, dimension, distance, Float32.INSTANCE);
  }

  /** How long one of float32 is. */
  public static long plainBytes(int dimension) {
    return Float32.INSTANCE.bytes(dimension);
  }

  public long strideBytes() {
    return encoding.bytes(dimension);
  }

  /** How many bytes of float32 take as long to compare as one vector. */
  public long effortBytes() {
    return encoding.effortBytes(dimension);
  }

  /** Nearly always those of float32, which the compiler then knows. */
  private Kernels kernels() {
    return encoding instanceof Float32 ? Kernels.best() : encoding.kernels();
  }

  /** How many there are. */
  public int count() {
    return (int) (memory.byteSize() / strideBytes());
  }

  public long offset(int row) {
    return row * strideBytes();
  }

  /** Copies a vector, as it is compared, into {@code values}. */
  public void read(int row, float[] values) {
    encoding.decode(distance, memory, offset(row), values);
  }

  /** Returns a vector, as it is compared, in a new array. */
  public float[] get(int row) {
    var values = new float[dimension];
    read(row, values);
    return values;
  }

  /** The stored bytes of a vector. */
  public MemorySegment bytes(int row) {
    return memory.asSlice(offset(row), strideBytes());
  }

  /** Similarity of a row and a query that was prepared as rows are. */
  public float score(float[] query, int row) {
    return kernels().score(distance, query, memory, offset(row));
  }

  /** The same for {@code chosen[0..count)}, which lie far apart. */
  public void scores(float[] query, int[] chosen, int count, float[] scores) {
    kernels().gatherApart(distance, query, memory, chosen, count, scores);
  }

  /** Similarity of two rows. */
  public float between(int row, int other) {
    return kernels().between(distance, memory, offset(row), offset(other), dimension);
  }
}
