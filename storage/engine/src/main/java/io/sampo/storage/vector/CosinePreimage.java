package io.sampo.storage.vector;

import io.sampo.storage.model.VectorValue;
import java.util.Arrays;

/**
 * Finds a vector whose write stores a given cosine vector bit for bit. Rounding has changed a
 * stored vector's length, so a write of that vector itself would scale and round it again.
 */
public final class CosinePreimage {
  /** Halvings that narrow a value's range down to neighboring floats, after the value is found. */
  private static final int MAX_BISECTIONS = 64;

  /** How far the summation alone can take the squared length of a normalized vector from 1. */
  private static final float SUMMATION_ERROR = 1e-4f;

  private static final int MAX_SCALINGS = 1024;

  /** The golden ratio, whose multiples spread evenly modulo 1. */
  private static final double SCALE_STEP = 0.6180339887498949;

  private CosinePreimage() {}

  /** Converts each dense vector of a value. */
  public static VectorValue of(VectorValue stored, DenseVectorEncoding encoding) {
    return switch (stored) {
      case VectorValue.Dense(var values) -> new VectorValue.Dense(of(values, encoding));
      case VectorValue.Multi(var flat, var dimension) -> {
        var written = new float[flat.length];
        for (int from = 0; from < flat.length; from += dimension) {
          var row = of(Arrays.copyOfRange(flat, from, from + dimension), encoding);
          System.arraycopy(row, 0, written, from, dimension);
        }
        yield new VectorValue.Multi(written, dimension);
      }
      case VectorValue.Sparse _, VectorValue.Pending _ -> stored;
    };
  }

  /** Returns such a vector, or {@code stored} itself if it is one, or if none is found. */
  public static float[] of(float[] stored, DenseVectorEncoding encoding) {
    if (encoding.keepsLengths()
        || yields(stored, stored, encoding)
        || !Arrays.equals(encoding.rounded(stored), stored)) {
      return stored;
    }
    var unit = towardUnitLength(stored, encoding);
    if (yields(unit, stored, encoding)) {
      return unit;
    }
    // Rounding may have lifted a vector that was too short to be normalized above that limit.
    var shortest = encoding.extreme(stored, false);
    return yields(shortest, stored, encoding) ? shortest : scaled(unit, stored, encoding);
  }

  private static boolean yields(float[] written, float[] stored, DenseVectorEncoding encoding) {
    return Arrays.equals(encoding.rounded(CosineNormalizer.normalised(written)), stored);
  }

  /**
   * Moves one value after another within the range that rounds to it, until the normalizer leaves
   * the vector alone. Moving all at once could skip that length.
   */
  private static float[] towardUnitLength(float[] stored, DenseVectorEncoding encoding) {
    boolean isShort = CosineNormalizer.squaredNorm(stored) < 1;
    var extreme = encoding.extreme(stored, isShort);
    var moved = new float[stored.length];
    double low = 0;
    double high = stored.length;
    for (int round = 0; round < MAX_BISECTIONS; round++) {
      double middle = (low + high) / 2;
      int last = Math.min((int) middle, stored.length - 1);
      System.arraycopy(extreme, 0, moved, 0, last);
      System.arraycopy(stored, last, moved, last, stored.length - last);
      if (extreme[last] != stored[last]) { // keeps the sign of a zero
        moved[last] += (float) ((extreme[last] - stored[last]) * (middle - last));
      }
      float squared = CosineNormalizer.squaredNorm(moved);
      if (CosineNormalizer.isUnit(squared)) {
        break;
      } else if ((squared < 1) == isShort) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return moved;
  }

  /**
   * Tries multiples of the vector. In a long one with few distinct values, the errors of the
   * summation add up, so that it does not count as normalized. They vary with its scale.
   */
  private static float[] scaled(float[] unit, float[] stored, DenseVectorEncoding encoding) {
    if (Math.abs(CosineNormalizer.squaredNorm(unit) - 1) > SUMMATION_ERROR) {
      return stored;
    }
    var multiple = new float[unit.length];
    // Whole multiples of the smallest value come first: counts are the usual origin.
    float smallest = Float.MAX_VALUE;
    for (float value : unit) {
      smallest = value == 0 ? smallest : Math.min(smallest, Math.abs(value));
    }
    for (int i = 0; i < unit.length; i++) {
      multiple[i] = (float) Math.rint(unit[i] / smallest);
    }
    for (int round = 1; round <= MAX_SCALINGS; round++) {
      if (yields(multiple, stored, encoding)) {
        return multiple;
      }
      float scale = (float) (1 + round * SCALE_STEP % 1);
      for (int i = 0; i < unit.length; i++) {
        multiple[i] = unit[i] * scale;
      }
    }
    return stored;
  }
}
