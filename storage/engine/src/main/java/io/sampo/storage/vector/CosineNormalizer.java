package io.sampo.storage.vector;

/** Normalizes stored and query vectors for the cosine distance. */
public final class CosineNormalizer {
  /** Squared length (f32 epsilon) below which a vector counts as zero and is not normalized. */
  private static final float NEAR_ZERO = 1.1920929e-7f;

  /** Tolerance within which a vector counts as unit length and is left unchanged. */
  private static final float NEAR_ONE = 1e-6f;

  private static final int LANES = 8;
  private static final int STEP = 4 * LANES;

  private CosineNormalizer() {}

  /** Returns the vector scaled to unit length, or the same array if it is zero or already unit. */
  public static float[] normalised(float[] values) {
    var squared = squaredNorm(values);
    if (squared < NEAR_ZERO || isUnit(squared)) {
      return values;
    }
    var length = (float) Math.sqrt(squared);
    var normalised = new float[values.length];
    for (int i = 0; i < values.length; i++) {
      normalised[i] = values[i] / length;
    }
    return normalised;
  }

  /**
   * Returns Σ v², summed in a fixed order (that of AVX2) on every processor. Each replica
   * normalizes independently, and their vectors must be bit-identical.
   */
  static float squaredNorm(float[] values) {
    int steps = values.length - values.length % STEP;
    int whole = values.length - values.length % LANES;
    var lanes = new float[LANES];
    for (int lane = 0; lane < LANES; lane++) {
      float a = 0;
      float b = 0;
      float c = 0;
      float d = 0;
      for (int at = lane; at < steps; at += STEP) {
        a = plusSquare(a, values[at]);
        b = plusSquare(b, values[at + LANES]);
        c = plusSquare(c, values[at + 2 * LANES]);
        d = plusSquare(d, values[at + 3 * LANES]);
      }
      for (int at = steps + lane; at < whole; at += LANES) {
        a = plusSquare(a, values[at]);
      }
      if (whole + lane < values.length) {
        b = plusSquare(b, values[whole + lane]);
      }
      lanes[lane] = (a + b) + (c + d);
    }
    return ((lanes[0] + lanes[4]) + (lanes[2] + lanes[6]))
        + ((lanes[1] + lanes[5]) + (lanes[3] + lanes[7]));
  }

  static boolean isUnit(float squaredNorm) {
    return Math.abs(squaredNorm - 1) <= NEAR_ONE;
  }

  private static float plusSquare(float sum, float value) {
    return CpuFeatures.fma(value, value, sum);
  }
}
