package io.sampo.storage.quantization;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// Codes of 32 vectors relative to one that they lie around, a bit for each dimension: the signs of
/// their rotated difference. With two numbers beside each code, and the exact similarity of the
/// middle one to a query, that of the others can be estimated without bias ("RaBitQ", SIGMOD 2024;
/// relative to a node of a graph as in "SymphonyQG", SIGMOD 2025):
///
/// `similarity(query, vector) ≈ similarity(query, middle) + weight * add + times * Σ ±rotated
/// query`
///
/// | byte | holds |
/// |---|---|
/// | 0 | `add`, 32 floats |
/// | 128 | `times`, 32 floats |
/// | 256 | for every four dimensions 16 bytes: four signs of vector `i` and, above them, of vector `i + 16` |
///
/// Within such 16 bytes even ones come first and odd ones after, as the kernels add them up.
public final class SignCodes {
  /** Vectors in a block. */
  public static final int BLOCK = 32;

  static final int TIMES = BLOCK * Float.BYTES;
  static final int BITS = 2 * TIMES;

  /** Similarity of a place that holds no vector: below everything. */
  public static final float NOTHING = -1e30f;

  private static final ValueLayout.OfFloat FLOAT =
      ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

  private final CodeSpace space;
  private final SignKernels kernels = SignKernels.best();
  private final float[] sums = new float[4];

  /** An encoder for one thread. */
  public SignCodes(CodeSpace space) {
    this.space = space;
  }

  /** Whether similarities of this kind can be estimated. */
  public static boolean supports(Distance distance) {
    return distance != Distance.MANHATTAN;
  }

  /** Bytes of a block of rotated vectors of this size. */
  public static long bytes(int size) {
    return BITS + 4L * size;
  }

  /** Makes a place hold nothing. */
  public static void clear(MemorySegment block, long offset, int place) {
    block.set(FLOAT, offset + 4L * place, NOTHING);
    block.set(FLOAT, offset + TIMES + 4L * place, 0);
  }

  /** Puts a vector at a place; both in the coordinates of the space. */
  public void put(MemorySegment block, long offset, int place, float[] middle, float[] vector) {
    kernels.encode(middle, vector, block, offset + BITS, place, sums);
    // Σ r², Σ |r|, middle · r, middle · signs
    float times = sums[1] > 0 ? sums[0] / sums[1] : 0;
    boolean isEuclid = space.isEuclid();
    float add = isEuclid ? -sums[0] - 2 * times * sums[3] : sums[2] - times * sums[3];
    block.set(FLOAT, offset + 4L * place, add + space.shift(middle, vector));
    block.set(FLOAT, offset + TIMES + 4L * place, isEuclid ? 2 * times : times);
  }

  /**
   * Says how far off the estimate of the vector that was put last may be: one standard error for a
   * query at a distance of one from the middle.
   */
  void putError(MemorySegment errors, long offset, int place, int size) {
    float squares = sums[0];
    float spread = sums[1] > 0 ? squares * size / (sums[1] * sums[1]) - 1 : 0;
    var error = (float) Math.sqrt(squares * Math.max(spread, 0) / (size - 1));
    errors.set(FLOAT, offset + 4L * place, space.isEuclid() ? 2 * error : error);
  }

  /** In which byte of sixteen the signs of a place are. */
  static int lane(int place) {
    var within = place & 15;
    return within < 8 ? 2 * within : 2 * within - 15;
  }

  /** Puts four signs into a half of a byte. */
  static void set(MemorySegment block, long at, int shift, int signs) {
    var other = block.get(ValueLayout.JAVA_BYTE, at) & (0xF0 >> shift);
    block.set(ValueLayout.JAVA_BYTE, at, (byte) (other | (signs << shift)));
  }
}
