package io.sampo.storage.vector;

import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The on-disk encoding of a vector's values. Decoding and re-encoding yields the same bytes, so a
 * vector does not drift when it is copied between replicas.
 */
public sealed interface DenseVectorEncoding
    permits Float32, Float16, Uint8, BlockQuantizedEncoding {
  /** Returns the encoding of a datatype; {@code null} means float32. */
  static DenseVectorEncoding of(@Nullable Datatype datatype) {
    return switch (datatype) {
      case null -> Float32.INSTANCE;
      case FLOAT32 -> Float32.INSTANCE;
      case FLOAT16 -> Float16.INSTANCE;
      case UINT8 -> Uint8.INSTANCE;
      case TURBO4 -> BlockQuantizedEncoding.OF_4_BITS;
      case TURBO8 -> BlockQuantizedEncoding.OF_8_BITS;
      case TURBO16 -> BlockQuantizedEncoding.OF_16_BITS;
    };
  }

  long bytes(int dimension);

  /** Encodes a vector at the start of {@code memory}, which must be off heap. */
  void encode(float[] values, MemorySegment memory);

  /** Decodes a vector into {@code values}. The memory must be off heap. */
  void decode(MemorySegment memory, long offsetBytes, float[] values);

  /** Decodes all vectors of an off-heap segment, and concatenates them. */
  default float[] decodeAll(MemorySegment memory, int dimension) {
    var flat = new float[(int) (memory.byteSize() / bytes(dimension)) * dimension];
    var one = new float[dimension];
    for (int i = 0; i * dimension < flat.length; i++) {
      decode(memory, i * bytes(dimension), one);
      System.arraycopy(one, 0, flat, i * dimension, dimension);
    }
    return flat;
  }

  DistanceKernels kernels();

  /**
   * Returns the CPU cost of scoring one vector, as the byte size of an equally costly float32
   * vector.
   */
  default long scoringCostBytes(int dimension) {
    return 3 * Float32.INSTANCE.bytes(dimension);
  }

  /** Returns true if cosine vectors are stored unnormalized, and normalized on every comparison. */
  default boolean keepsLengths() {
    return false;
  }

  /** Returns the vector after an encode and decode round trip. */
  default float[] rounded(float[] values) {
    var memory = ScratchBuffers.own().memory(bytes(values.length));
    encode(values, memory);
    var rounded = new float[values.length];
    decode(memory, 0, rounded);
    return rounded;
  }

  /**
   * Returns the longest or the shortest vector that rounds to {@code rounded}, which is that vector
   * itself unless the encoding is lossy and normalizes.
   */
  default float[] extreme(float[] rounded, boolean longest) {
    return rounded;
  }

  /** Rounds a query vector to the precision at which this datatype is scored. */
  default float[] ofQuery(float[] values) {
    return rounded(values);
  }

  /** Decodes a vector for scoring, normalizing it if needed. */
  default void decode(Distance distance, MemorySegment memory, long offsetBytes, float[] values) {
    decode(memory, offsetBytes, values);
    if (keepsLengths() && distance == Distance.COSINE) {
      var normalised = CosineNormalizer.normalised(values);
      System.arraycopy(normalised, 0, values, 0, values.length);
    }
  }
}
