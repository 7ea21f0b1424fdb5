package io.sampo.storage.quantization;

import io.sampo.storage.hash.SplitMix64;
import java.util.Arrays;

/**
 * A pseudo-random rotation, identical on every machine for a given dimension. It spreads a vector's
 * energy evenly, so that the signs capture most of its direction. Consists of rounds of
 * permutation, sign flips and Hadamard transforms (as in "RaBitQ", SIGMOD 2024). Immutable.
 */
public final class RandomRotation {
  /** Vectors are zero-padded to a multiple of this dimension. */
  static final int STEP = 64;

  /**
   * Rounds of permutation and Hadamard transform. Four are enough to mix all coordinates, even at
   * the maximum vector dimension.
   */
  private static final int ROUNDS = 4;

  /** Smallest stride of the Hadamard transform, so that it works on whole SIMD registers. */
  private static final int NEAREST = 8;

  private final int dimension;
  private final int size;
  private final int[][] from = new int[ROUNDS][];
  private final float[][] sign = new float[ROUNDS][];

  public RandomRotation(int dimension) {
    this.dimension = dimension;
    size = size(dimension);
    int levels = 0;
    for (int half = size / 2; half >= NEAREST && half % NEAREST == 0; half /= 2) {
      levels++;
    }
    var scale = (float) Math.pow(0.5, levels / 2.0);
    var state = 0L;
    for (int round = 0; round < ROUNDS; round++) {
      from[round] = new int[size];
      sign[round] = new float[size];
      for (int i = 0; i < size; i++) {
        state = next(state);
        var other = (int) Long.remainderUnsigned(SplitMix64.mix(state), i + 1);
        from[round][i] = from[round][other];
        from[round][other] = i;
        sign[round][i] = SplitMix64.mix(~state) < 0 ? -scale : scale;
      }
    }
  }

  /** Returns the padded dimension after rotation. */
  public static int size(int dimension) {
    return (dimension + STEP - 1) / STEP * STEP;
  }

  /**
   * Advances the SplitMix64 generator. Its sequence must never change, because all files and peers
   * must use the same rotation.
   */
  private static long next(long state) {
    return state + 0x9E3779B97F4A7C15L;
  }

  /** Returns the padded dimension after rotation. */
  public int size() {
    return size;
  }

  /**
   * Rotates {@code vector[0..dimension)} into {@code rotated}.
   *
   * @param spare scratch array, as long as {@code rotated}; may be {@code vector}
   */
  public void apply(float[] vector, float[] rotated, float[] spare) {
    System.arraycopy(vector, 0, rotated, 0, dimension);
    Arrays.fill(rotated, dimension, size, 0);
    var source = rotated;
    var target = spare;
    for (int round = 0; round < ROUNDS; round++) {
      shuffle(source, from[round], sign[round], target);
      transform(BinaryQuantizedKernels.forRotations(), target, size);
      var swap = source;
      source = target;
      target = swap;
    }
  }

  /** Runs the stages of a Hadamard transform that pair values from different blocks. */
  static void transform(BinaryQuantizedKernels kernels, float[] numbers, int size) {
    for (int half = size / 2; half >= NEAREST && half % NEAREST == 0; half /= 2) {
      kernels.butterfly(numbers, size, half);
    }
  }

  private static void shuffle(float[] source, int[] from, float[] sign, float[] target) {
    for (int i = 0; i < from.length; i++) {
      target[i] = source[from[i]] * sign[i];
    }
  }
}
