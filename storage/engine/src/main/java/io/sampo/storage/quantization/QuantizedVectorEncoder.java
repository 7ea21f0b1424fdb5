package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.vector.VectorLimits;
import java.lang.foreign.MemorySegment;

/// Encodes a vector at 1, 2, 4 or 8 bits per dimension: its rotated residual from the centroid,
/// quantized uniformly, plus two factors that make the similarity estimate unbiased (as "RaBitQ"
/// does for one bit, SIGMOD 2024):
///
/// `sim(query, vector) ≈ sim(query, centroid) + weight * add + times * Σ level * rotated query`
///
/// Levels are the odd numbers around zero: -1 and 1, or -3, -1, 1 and 3, and so on.
///
/// | offset | content |
/// |---|---|
/// | 0 | `add`, a float |
/// | 4 | `times`, a float |
/// | 8 | the level indexes, packed as {@link QuantizedKernels} describes |
///
/// Not thread-safe.
final class QuantizedVectorEncoder {
  static final int ADD = 0;
  static final int TIMES = 4;
  static final int LEVELS = 8;

  /** Size of the error bounds that {@link #putErrorBounds} writes. */
  static final int ERROR_BOUNDS_BYTES = 8;

  private final int bits;
  private final PreQuantizationVectorTransform space;
  private final float[] centroid;
  private final int[] levels;

  QuantizedVectorEncoder(int bits, PreQuantizationVectorTransform space) {
    this.bits = bits;
    this.space = space;
    centroid = space.encodedCentroid();
    levels = new int[centroid.length];
  }

  static long bytes(int size, int bits) {
    return LEVELS + (long) size * bits / Byte.SIZE;
  }

  /** Returns half the optimal quantization step for a standard normal distribution (Max, 1960). */
  static float half(int bits) {
    return switch (bits) {
      case 1 -> 0.798f;
      case 2 -> 0.498f;
      case 4 -> 0.1676f;
      default -> 0.0154f;
    };
  }

  /**
   * Quantizes a rotated vector into {@code memory}, and returns the factor that scales the stored
   * integers in score estimates. A vector that is not indexable gets the lowest estimate, and the
   * factor NaN, with which its error bounds rule nothing out.
   */
  float put(MemorySegment memory, long offset, float[] vector) {
    float squares = 0;
    for (int i = 0; i < centroid.length; i++) {
      float gap = vector[i] - centroid[i];
      squares += gap * gap;
    }
    if (!VectorLimits.isIndexable(squares)) {
      memory.set(FLOAT, offset + ADD, BinaryQuantizedBlockEncoder.NOTHING);
      memory.set(FLOAT, offset + TIMES, 0);
      return Float.NaN;
    }
    var perStep = 0.5f / (half(bits) * (float) Math.sqrt(squares / centroid.length));
    int most = (1 << bits) - 1;
    float base = (most + 1) / 2f;
    float match = 0;
    float ofMiddle = 0;
    float product = 0;
    for (int i = 0; i < centroid.length; i++) {
      float gap = vector[i] - centroid[i];
      int level = squares > 0 ? Math.clamp((long) (gap * perStep + base), 0, most) : 0;
      levels[i] = level;
      int odd = 2 * level - most;
      match += gap * odd;
      ofMiddle += centroid[i] * odd;
      product += centroid[i] * gap;
    }
    float times = match > 0 ? squares / match : 0;
    boolean isEuclid = space.isEuclid();
    float add = isEuclid ? -squares - 2 * times * ofMiddle : product - times * ofMiddle;
    memory.set(FLOAT, offset + ADD, add + space.shift(centroid, vector));
    memory.set(FLOAT, offset + TIMES, isEuclid ? 2 * times : times);
    QuantizedKernels.pack(bits, levels, memory, offset + LEVELS);
    return times;
  }

  /**
   * Writes two floats that bound the score error of the most recently encoded vector: its distance
   * from the centroid, and the norm of its quantization error.
   */
  void putErrorBounds(MemorySegment memory, long offset, float[] vector, float times) {
    int most = (1 << bits) - 1;
    double squares = 0;
    double errors = 0;
    for (int i = 0; i < centroid.length; i++) {
      float gap = vector[i] - centroid[i];
      float error = gap - times * (2 * levels[i] - most);
      squares += gap * gap;
      errors += error * error;
    }
    memory.set(FLOAT, offset, (float) Math.sqrt(squares));
    memory.set(FLOAT, offset + Float.BYTES, (float) Math.sqrt(errors));
  }
}
