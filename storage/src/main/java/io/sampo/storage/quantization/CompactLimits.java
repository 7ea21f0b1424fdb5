package io.sampo.storage.quantization;

/**
 * Says what the similarity of a row to a query cannot be above, whatever was rounded: by the
 * inequality of Cauchy and Schwarz an estimate is off by at most what was cut off of both vectors,
 * times their lengths. One thread, one query.
 */
public final class CompactLimits {
  /** Of sums of single floats in any order, for each number that is added. */
  private static final float ROUNDING = 0x1p-22f;

  private final CompactRows rows;
  private final CompactQuery query;

  /** How far the query is from the middle, and from what it is rounded to. */
  private final float gap;

  private final float error;

  /** Bounds on the lengths of both factors of any product that is summed, less a row's own. */
  private final float queryLength;

  private final float middleLength;

  /**
   * @param rows that are {@linkplain CompactRows#limited limited}
   */
  public CompactLimits(CompactRows rows, SignQuery query) {
    if (!rows.areLimited()) {
      throw new IllegalArgumentException("nothing limits the errors of these codes");
    }
    this.rows = rows;
    this.query = new CompactQuery(rows);
    this.query.set(query);
    var space = rows.space();
    float factor = space.isEuclid() ? 2 : 1;
    gap = factor * query.middleDistance();
    error = factor * this.query.error(query);
    if (space.isEuclid()) {
      middleLength = length(query.rotated) + length(space.encodedMiddle());
      queryLength = middleLength;
    } else {
      middleLength = length(space.middle());
      queryLength = 4 * (query.length + query.weight * middleLength);
    }
  }

  private static float length(float[] vector) {
    return (float) Math.sqrt(VectorSample.squaredLength(vector));
  }

  /** What the similarity of a row is not above. */
  public float most(int row) {
    long at = rows.gaps(row);
    float far = rows.memory().get(CompactCodes.FLOAT, at);
    float cut = rows.memory().get(CompactCodes.FLOAT, at + Float.BYTES);
    float rowLength = middleLength + far;
    float products = rowLength * (rows.space().isEuclid() ? rowLength : queryLength);
    return query.score(row)
        + gap * cut
        + error * (far + cut)
        + ROUNDING * rows.space().size() * products;
  }
}
