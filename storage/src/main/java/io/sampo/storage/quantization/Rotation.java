package io.sampo.storage.quantization;

import java.util.Arrays;

/**
 * A rotation that looks random, the same for every vector of a dimension on every machine: it
 * spreads what a vector holds evenly over all numbers, so that the signs of these say most of its
 * direction. Rounds of shuffling, changing signs, and adding and subtracting numbers that lie far
 * apart (Hadamard transforms, as in "RaBitQ", SIGMOD 2024). Immutable.
 */
public final class Rotation {
  /** Vectors are filled up with zeros to a multiple of this. */
  static final int STEP = 64;

  /** Each mixes at least eight numbers; four reach any dimension up to the largest allowed. */
  private static final int ROUNDS = 4;

  /** Nearest pairs: whole SIMD registers are added and subtracted. */
  private static final int NEAREST = 8;

  private final int dimension;
  private final int size;
  private final int[][] from = new int[ROUNDS][];
  private final float[][] sign = new float[ROUNDS][];

  public Rotation(int dimension) {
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
        var other = (int) Long.remainderUnsigned(mixed(state), i + 1);
        from[round][i] = from[round][other];
        from[round][other] = i;
        sign[round][i] = mixed(~state) < 0 ? -scale : scale;
      }
    }
  }

  /** Numbers that a vector of this dimension has once it is rotated. */
  public static int size(int dimension) {
    return (dimension + STEP - 1) / STEP * STEP;
  }

  /** SplitMix64: a fixed sequence, since every file and peer has to use the same one. */
  private static long next(long state) {
    return state + 0x9E3779B97F4A7C15L;
  }

  private static long mixed(long state) {
    var bits = (state ^ (state >>> 30)) * 0xBF58476D1CE4E5B9L;
    bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
    return bits ^ (bits >>> 31);
  }

  /** Numbers that a vector has before it is rotated. */
  public int dimension() {
    return dimension;
  }

  /** Numbers that it has afterwards. */
  public int size() {
    return size;
  }

  /**
   * Rotates {@code vector[0..dimension)} into {@code rotated}.
   *
   * @param spare overwritten; as long as {@code rotated}; may be {@code vector}
   */
  public void apply(float[] vector, float[] rotated, float[] spare) {
    System.arraycopy(vector, 0, rotated, 0, dimension);
    Arrays.fill(rotated, dimension, size, 0);
    var source = rotated;
    var target = spare;
    for (int round = 0; round < ROUNDS; round++) {
      shuffle(source, from[round], sign[round], target);
      for (int half = size / 2; half >= NEAREST && half % NEAREST == 0; half /= 2) {
        SignKernels.best().butterfly(target, size, half);
      }
      var swap = source;
      source = target;
      target = swap;
    }
  }

  private static void shuffle(float[] source, int[] from, float[] sign, float[] target) {
    for (int i = 0; i < from.length; i++) {
      target[i] = source[from[i]] * sign[i];
    }
  }
}
