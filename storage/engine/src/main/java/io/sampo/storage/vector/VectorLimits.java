package io.sampo.storage.vector;

import io.sampo.storage.model.VectorValue;
import java.util.stream.DoubleStream;

/**
 * The limits that keep one extreme vector from spoiling what vectors share: a graph, a centroid or
 * a scale.
 *
 * <p>A vector is <em>indexable</em> if it is finite and shorter than 10¹⁴. The scores of two such
 * vectors, and their estimates, cannot overflow. Indexes leave out all other vectors.
 */
public final class VectorLimits {
  private static final double MAX_SQUARED_LENGTH = 1e28;

  /** At most one value in this many can be an outlier. */
  private static final int VALUES_PER_OUTLIER = 100;

  private VectorLimits() {}

  /** Returns true if no number is NaN, and all magnitudes are below {@code limit}. */
  public static boolean isWithin(VectorValue vector, float limit) {
    for (float number : vector.numbers()) {
      if (!(Math.abs(number) < limit)) {
        return false;
      }
    }
    return true;
  }

  public static boolean isFinite(VectorValue vector) {
    return isWithin(vector, Float.POSITIVE_INFINITY);
  }

  public static boolean isIndexable(double squaredLength) {
    return squaredLength < MAX_SQUARED_LENGTH;
  }

  public static boolean isIndexable(float[] vector) {
    return isIndexable(squaredLength(vector));
  }

  public static double squaredLength(float[] vector) {
    double squares = 0;
    for (double number : vector) {
      squares += number * number;
    }
    return squares;
  }

  /**
   * Returns the finite magnitude above which a value is an outlier: {@code factor} times the
   * largest one that is left without the top percent.
   */
  public static double outlierBound(DoubleStream magnitudes, double factor) {
    var sorted = magnitudes.filter(Double::isFinite).sorted().toArray();
    int rank = sorted.length - 1 - Math.ceilDiv(sorted.length, VALUES_PER_OUTLIER);
    return rank < 0 || sorted[rank] == 0 ? Float.MAX_VALUE : factor * sorted[rank];
  }
}
