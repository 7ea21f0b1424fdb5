package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.vector.VectorLimits;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// A block of 1-bit codes for 32 vectors: the signs of each vector's rotated residual from a base
/// vector. Two factors per code and the base's exact similarity give an unbiased estimate
/// ("RaBitQ", SIGMOD 2024; with a graph node as the base, as in "SymphonyQG", SIGMOD 2025):
///
/// `sim(query, vector) ≈ sim(query, base) + weight * add + times * Σ ±rotated query`
///
/// | offset | content |
/// |---|---|
/// | 0 | `add`, 32 floats |
/// | 128 | `times`, 32 floats |
/// | 256 | 16 bytes per four dimensions: signs of vector `i` in the low nibble, `i + 16` in the high |
///
/// Within those 16 bytes the first eight vectors use the even bytes and the rest the odd bytes, to
/// match how the kernels accumulate.
public final class BinaryQuantizedBlockEncoder {
  /** Vectors per block. */
  public static final int BLOCK = 32;

  static final int TIMES = BLOCK * Float.BYTES;
  static final int BITS = 2 * TIMES;

  /** The estimated score of an unused position in a block, lower than any real score. */
  public static final float NOTHING = -1e30f;

  private final PreQuantizationVectorTransform space;
  private final BinaryQuantizedKernels kernels = BinaryQuantizedKernels.best();
  private final float[] sums = new float[4];

  /** Creates an encoder. Not thread-safe. */
  public BinaryQuantizedBlockEncoder(PreQuantizationVectorTransform space) {
    this.space = space;
  }

  /** Returns the bytes of a block of 32 binary-quantized vectors of {@code size} dimensions. */
  public static long bytes(int size) {
    return BITS + 4L * size;
  }

  /** Marks the vector at index {@code place} of the 32-vector block at {@code offset} as unused. */
  public static void clear(MemorySegment block, long offset, int place) {
    block.set(FLOAT, offset + 4L * place, NOTHING);
    block.set(FLOAT, offset + TIMES + 4L * place, 0);
  }

  /**
   * Binary-quantizes the difference between {@code vector} and the base vector {@code middle}, and
   * stores it at index {@code place} of a block. Both inputs must already be rotated.
   */
  public void put(MemorySegment block, long offset, int place, float[] middle, float[] vector) {
    kernels.encode(middle, vector, block, offset + BITS, place, sums);
    if (!VectorLimits.isIndexable(sums[0])) {
      // Its estimate says nothing, but must be a number, because scans take a block's maximum.
      block.set(FLOAT, offset + 4L * place, 0);
      block.set(FLOAT, offset + TIMES + 4L * place, 0);
      return;
    }
    // Σ r², Σ |r|, base · r, base · signs, where r is the residual
    float times = sums[1] > 0 ? sums[0] / sums[1] : 0;
    boolean isEuclid = space.isEuclid();
    float add = isEuclid ? -sums[0] - 2 * times * sums[3] : sums[2] - times * sums[3];
    block.set(FLOAT, offset + 4L * place, add + space.shift(middle, vector));
    block.set(FLOAT, offset + TIMES + 4L * place, isEuclid ? 2 * times : times);
  }

  /**
   * Stores the standard error of the score estimates for the most recently quantized vector. The
   * value assumes a query at distance 1.
   *
   * @param place the vector's index in its block
   * @param size the vector's dimension
   */
  void putError(MemorySegment errors, long offset, int place, int size) {
    float squares = sums[0];
    if (!VectorLimits.isIndexable(squares)) {
      errors.set(FLOAT, offset + 4L * place, Float.MAX_VALUE);
      return;
    }
    float spread = sums[1] > 0 ? squares * size / (sums[1] * sums[1]) - 1 : 0;
    var error = (float) Math.sqrt(squares * Math.max(spread, 0) / (size - 1));
    errors.set(FLOAT, offset + 4L * place, space.isEuclid() ? 2 * error : error);
  }

  /**
   * Returns the index of the byte that holds a vector's sign bits within each 16-byte group. {@code
   * place} is the vector's index in its block.
   */
  static int lane(int place) {
    var within = place & 15;
    return within < 8 ? 2 * within : 2 * within - 15;
  }

  /**
   * Writes four sign bits into the nibble at bit {@code shift} of the byte at offset {@code at}.
   */
  static void set(MemorySegment block, long at, int shift, int signs) {
    var other = block.get(ValueLayout.JAVA_BYTE, at) & (0xF0 >> shift);
    block.set(ValueLayout.JAVA_BYTE, at, (byte) (other | (signs << shift)));
  }
}
