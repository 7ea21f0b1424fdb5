package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.vector.VectorLimits;

/**
 * Computes a guaranteed upper bound on a row's similarity to one query. By Cauchy-Schwarz,
 * quantizing either vector changes the dot product by at most that vector's quantization error
 * times the other vector's length. Not thread-safe.
 */
public final class SimilarityUpperBoundCalculator {
  /**
   * Bound on the relative float rounding error per summed term. It holds for any summation order.
   */
  private static final float ROUNDING = 0x1p-22f;

  private final QuantizedRows rows;
  private final QuantizedQuery query;

  /** The query's distance from the centroid. The next field is the query's quantization error. */
  private final float gap;

  private final float error;

  /**
   * This field and the next bound the query's and the centroid's norms, from which a score's
   * floating-point error is bounded.
   */
  private final float queryLength;

  private final float centroidLength;

  /**
   * Prepares the bounds for one query.
   *
   * @param rows quantized rows {@linkplain QuantizedRows#withErrorBounds with error bounds}
   */
  public SimilarityUpperBoundCalculator(QuantizedRows rows, BinaryQuantizedQuery query) {
    if (!rows.areLimited()) {
      throw new IllegalArgumentException("nothing limits the errors of these codes");
    }
    this.rows = rows;
    this.query = new QuantizedQuery(rows);
    this.query.set(query);
    var space = rows.space();
    float factor = space.isEuclid() ? 2 : 1;
    gap = factor * query.centroidDistance();
    error = factor * this.query.error(query);
    if (space.isEuclid()) {
      centroidLength = length(query.rotated) + length(space.encodedCentroid());
      queryLength = centroidLength;
    } else {
      centroidLength = length(space.centroid());
      queryLength = 4 * (query.length + query.weight * centroidLength);
    }
  }

  private static float length(float[] vector) {
    return (float) Math.sqrt(VectorLimits.squaredLength(vector));
  }

  public float upperBound(int row) {
    long at = rows.gaps(row);
    float far = rows.memory().get(FLOAT, at);
    float cut = rows.memory().get(FLOAT, at + Float.BYTES);
    float rowLength = centroidLength + far;
    float products = rowLength * (rows.space().isEuclid() ? rowLength : queryLength);
    return query.score(row)
        + gap * cut
        + error * (far + cut)
        + ROUNDING * rows.space().size() * products;
  }
}
