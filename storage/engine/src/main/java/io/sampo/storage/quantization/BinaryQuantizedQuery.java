package io.sampo.storage.quantization;

/**
 * A query vector, prepared for scoring against binary-quantized vectors. For each group of four
 * dimensions, a lookup table holds the 6-bit dot products with all 16 sign patterns. Reusable; not
 * thread-safe.
 */
public final class BinaryQuantizedQuery {
  /** Largest lookup table entry, so that the sum of four fits in a byte. */
  static final int MAX_ENTRY = 63;

  final PreQuantizationVectorTransform space;
  final float[] rotated;
  final byte[] tables;
  final short[] sums = new short[BinaryQuantizedBlockEncoder.BLOCK];

  /**
   * Score accumulators for 32 vectors, used when the dimension is so high that 16-bit sums would
   * overflow.
   */
  final float[] longSums = new float[BinaryQuantizedBlockEncoder.BLOCK];

  final float[] estimates = new float[BinaryQuantizedBlockEncoder.BLOCK];
  private final float[] spare;
  private byte[] signs = new byte[0];

  /** With the offset below, this scale converts a sum of lookup table entries to a dot product. */
  float step;

  float offset;

  /**
   * The factor applied to each vector's additive correction term in a RaBitQ score estimate. It is
   * 1 for Euclid, and otherwise the query's length divided by that of the longest vector. Any
   * factor gives an unbiased estimate, but this one makes the error independent of the query's
   * scale.
   */
  float weight;

  /** The Euclidean length of the query. */
  float length;

  private float centroidSimilarity;
  private float centroidDistance;

  public BinaryQuantizedQuery(PreQuantizationVectorTransform space) {
    this.space = space;
    rotated = new float[space.size()];
    spare = new float[space.size()];
    tables = new byte[4 * space.size()];
  }

  /** Returns the estimated similarities of the 32-vector block that was scored last. */
  public float[] estimates() {
    return estimates;
  }

  /** Returns scratch space for the sign bits of 32 vectors, used only by the scalar kernels. */
  byte[] signs() {
    if (signs.length == 0) {
      signs = new byte[tables.length];
    }
    return signs;
  }

  /** Returns the query's distance from the centroid; quantized score errors grow with it. */
  public float centroidDistance() {
    return centroidDistance;
  }

  /** Returns the query's similarity to the centroid. */
  public float centroidSimilarity() {
    return centroidSimilarity;
  }

  private void locate(float[] query) {
    var middle = space.centroid();
    double squares = 0;
    double product = 0;
    for (int i = 0; i < middle.length; i++) {
      double number = query[i];
      squares += number * number;
      product += number * middle[i];
    }
    length = (float) Math.sqrt(squares);
    weight = space.isEuclid() ? 1 : length / space.maxLength();
    if (!Float.isFinite(weight)) {
      weight = 0;
    }
    double gap = Math.max(0, squares - weight * (2 * product - weight * space.middleSquared()));
    centroidDistance = (float) Math.sqrt(gap);
    centroidSimilarity = (float) (space.isEuclid() ? -gap : product);
  }

  /** Builds the lookup tables for a query, which is preprocessed like the stored vectors. */
  public void set(float[] query) {
    locate(query);
    var last = space.isCentred() ? null : LastQueryTables.ofThisThread();
    if (last == null) {
      buildTables(query);
    } else if (!last.restore(query, this)) {
      buildTables(query);
      last.save(query, this);
    }
  }

  private void buildTables(float[] query) {
    space.apply(query, weight, rotated, spare);
    var numbers = rotated;
    float most = Float.MIN_NORMAL;
    for (int i = 0; i < numbers.length; i += 4) {
      most =
          Math.max(
              most,
              Math.abs(numbers[i])
                  + Math.abs(numbers[i + 1])
                  + Math.abs(numbers[i + 2])
                  + Math.abs(numbers[i + 3]));
    }
    step = 2 * most / MAX_ENTRY;
    offset = -most * (numbers.length >> 2);
    float scale = 1 / step;
    // Add half a step so that truncation rounds to nearest.
    float middle = MAX_ENTRY / 2f + 0.5f;
    for (int i = 0, at = 0; i < numbers.length; i += 4, at += 16) {
      float a = numbers[i] * scale;
      float b = numbers[i + 1] * scale;
      float c = numbers[i + 2] * scale;
      float d = numbers[i + 3] * scale;
      entries(at, middle - c - d, a, b);
      entries(at + 4, middle + c - d, a, b);
      entries(at + 8, middle - c + d, a, b);
      entries(at + 12, middle + c + d, a, b);
    }
  }

  private void entries(int at, float base, float a, float b) {
    float sum = a + b;
    float gap = a - b;
    tables[at] = (byte) (int) (base - sum);
    tables[at + 1] = (byte) (int) (base + gap);
    tables[at + 2] = (byte) (int) (base - gap);
    tables[at + 3] = (byte) (int) (base + sum);
  }
}
