package io.sampo.storage.vector;

import static io.sampo.storage.io.LittleEndian.INT;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.LongFunction;

/// The temporary one-byte *codes* by which a graph build compares rows with each other.
///
/// A code is the row's *residual* from the centroid, scaled to a length of at most 181 and rounded.
/// The dot product of two codes therefore fits in 16 bits. Overflows on the way cancel, so SIMD
/// kernels need only 16-bit lanes, which hold twice as many values as those of floats. Each row has
/// its own scale, so an outlier costs the other rows no precision.
///
/// A row's record is its code, padded with zeros to whole SIMD registers, and three floats:
///
/// | float | meaning |
/// |---|---|
/// | `scale` | the factor that gives the code the length of the residual |
/// | `halfNorm` | half the squared length of the residual |
/// | `term` | the part of the row's similarities that does not depend on the other row |
///
/// Threads may encode different rows at once. Afterwards, any thread may read.
public final class ByteVectors {
  /** The bytes of the widest SIMD register. */
  private static final int REGISTER_BYTES = 64;

  private static final int SCALE = 0;
  private static final int HALF_NORM = 4;
  private static final int TERM = 8;
  private static final long FACTOR_BYTES = 16;

  /** The factor by which a code is shortened if rounding has made it too long. */
  private static final double SHRINKAGE = 0.98;

  /** The variance of the error of rounding to an integer. */
  private static final double ROUNDING_VARIANCE = 1.0 / 12;

  /** The codes' estimate of a distance of this many rounding steps has an error of under 3%. */
  private static final int MIN_STEPS = 32;

  private static final ValueLayout.OfFloat FLOAT = ValueLayout.JAVA_FLOAT_UNALIGNED;

  private final MemorySegment memory;
  private final float[] centroid;
  private final boolean isEuclid;
  private final int size;

  /** Allocates the records for {@code rows}, whose metric must not be Manhattan. */
  public ByteVectors(VectorRows rows, float[] centroid, LongFunction<MemorySegment> allocator) {
    this.centroid = centroid;
    isEuclid = !rows.distance().largerIsBetter();
    size = Math.ceilDiv(rows.dimension(), REGISTER_BYTES) * REGISTER_BYTES;
    memory = allocator.apply(offset(rows.count()));
  }

  /** Returns the bytes of a code, with its padding. */
  public int size() {
    return size;
  }

  public int pairs() {
    return size / 2;
  }

  public MemorySegment memory() {
    return memory;
  }

  public long strideBytes() {
    return size + FACTOR_BYTES;
  }

  private long offset(int row) {
    return row * strideBytes();
  }

  /**
   * Encodes a row. A vector that is not finite gets the code of the centroid.
   *
   * @param code a scratch array of {@link #size} bytes, whose padding is zero
   */
  public void put(int row, float[] vector, byte[] code) {
    double squares = 0;
    double ownSquares = 0;
    int largestBits = 0;
    for (int i = 0; i < vector.length; i++) {
      float gap = vector[i] - centroid[i];
      squares += (double) gap * gap;
      ownSquares += (double) vector[i] * vector[i];
      largestBits = Math.max(largestBits, Float.floatToRawIntBits(Math.abs(gap)));
    }
    double length = SHRINKAGE * Math.sqrt(Short.MAX_VALUE - ROUNDING_VARIANCE * vector.length);
    double factor =
        Math.min(length / Math.sqrt(squares), Byte.MAX_VALUE / Float.intBitsToFloat(largestBits));
    int codeSquares;
    while ((codeSquares = round(vector, (float) factor, code)) > Short.MAX_VALUE) {
      factor *= SHRINKAGE;
    }
    long factors = offset(row) + size;
    MemorySegment.copy(code, 0, memory, ValueLayout.JAVA_BYTE, offset(row), size);
    memory.set(
        FLOAT, factors + SCALE, codeSquares == 0 ? 0 : (float) Math.sqrt(squares / codeSquares));
    memory.set(FLOAT, factors + HALF_NORM, (float) (squares / 2));
    memory.set(FLOAT, factors + TERM, (float) (isEuclid ? -squares : (ownSquares - squares) / 2));
  }

  /** Rounds the scaled residual, and returns the code's squared length. */
  private int round(float[] vector, float factor, byte[] code) {
    float finite = Float.isFinite(factor) ? factor : 0;
    int squares = 0;
    for (int i = 0; i < vector.length; i++) {
      code[i] = (byte) Math.rint((vector[i] - centroid[i]) * finite);
      squares += code[i] * code[i];
    }
    return squares;
  }

  /** Reads a code as {@link #pairs} of 16-bit values: its even dimensions, then the odd ones. */
  public void read(int row, int[] code) {
    if (VectorApiAvailability.isUsable()) {
      VectorApiByteKernels.widen(memory, offset(row), pairs() / 2, code);
    } else {
      readWithoutSimd(row, code);
    }
  }

  void readWithoutSimd(int row, int[] code) {
    int half = pairs() / 2;
    for (int i = 0; i < half; i++) {
      int bytes = memory.get(INT, offset(row) + 4L * i);
      code[i] = pair((byte) bytes, (byte) (bytes >> 16));
      code[half + i] = pair((byte) (bytes >> 8), (byte) (bytes >> 24));
    }
  }

  private static int pair(byte low, byte high) {
    return (high << Short.SIZE) | (low & 0xFFFF);
  }

  public float scale(int row) {
    return memory.get(FLOAT, offset(row) + size + SCALE);
  }

  float halfNorm(int row) {
    return memory.get(FLOAT, offset(row) + size + HALF_NORM);
  }

  public float term(int row) {
    return memory.get(FLOAT, offset(row) + size + TERM);
  }

  /** Returns the weight of the residuals' dot product, beside the two terms, in a similarity. */
  public float weight() {
    return isEuclid ? 2 : 1;
  }

  /** Returns the standard error of the estimated similarity of a row to any nearby row. */
  public float standardError(int row) {
    return weight() * scale(row) * (float) Math.sqrt(2 * ROUNDING_VARIANCE * 2 * halfNorm(row));
  }

  /**
   * Returns the least squared distance at which codes can rank the neighbors of a row with this
   * scale. It grows with the dimension, because distances then differ less.
   */
  float resolution(float scale) {
    return (MIN_STEPS * MIN_STEPS + size) * scale * scale;
  }

  /** Returns the dot product of two codes. */
  public static int dot(int[] a, int[] b) {
    return VectorApiAvailability.isUsable() ? VectorApiByteKernels.dot(a, b) : dotWithoutSimd(a, b);
  }

  static int dotWithoutSimd(int[] a, int[] b) {
    int sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += (short) a[i] * (short) b[i] + (a[i] >> Short.SIZE) * (b[i] >> Short.SIZE);
    }
    return sum;
  }
}
