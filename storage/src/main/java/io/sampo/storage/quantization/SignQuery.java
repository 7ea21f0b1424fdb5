package io.sampo.storage.quantization;

/**
 * A query as {@link SignKernels} compare it with codes: for every four dimensions the sixteen sums
 * that signs can make of them, in six bits each. One thread; reused from query to query.
 */
public final class SignQuery {
  /** Largest entry of a table: four of them fit a byte. */
  static final int MOST = 63;

  final CodeSpace space;
  final float[] rotated;
  final byte[] tables;
  final short[] sums = new short[SignCodes.BLOCK];

  /** Exact as long as there are no more than 65,536 dimensions. */
  final float[] longSums = new float[SignCodes.BLOCK];

  final float[] estimates = new float[SignCodes.BLOCK];
  private final float[] spare;
  private byte[] signs = new byte[0];

  /** What one step of an entry stands for, and what the sum of all entries lacks. */
  float step;

  float offset;

  /**
   * The factor of the codes' {@code add}: 1 for Euclid, else the query's length as a share of the
   * longest vector's. Estimates are unbiased with any factor, and their error is proportional to
   * {@code |query - weight * middle|}. With this one it does not depend on the query's scale.
   */
  float weight;

  /** The query's length. */
  float length;

  private float middleSimilarity;
  private float middleDistance;

  public SignQuery(CodeSpace space) {
    this.space = space;
    rotated = new float[space.size()];
    spare = new float[space.size()];
    tables = new byte[4 * space.size()];
  }

  /** The similarities that the last call of {@link SignKernels#estimate} came to. */
  public float[] estimates() {
    return estimates;
  }

  /** Scratch space for the signs of one block. Only the scalar kernels use it. */
  byte[] signs() {
    if (signs.length == 0) {
      signs = new byte[tables.length];
    }
    return signs;
  }

  /** The distance from the weighted middle, to which errors of estimates are proportional. */
  public float middleDistance() {
    return middleDistance;
  }

  /** The similarity to the middle of the space. */
  public float middleSimilarity() {
    return middleSimilarity;
  }

  private void locate(float[] query) {
    var middle = space.middle();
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
    middleDistance = (float) Math.sqrt(gap);
    middleSimilarity = (float) (space.isEuclid() ? -gap : product);
  }

  /** Makes ready for a query, prepared as points are. */
  public void set(float[] query) {
    locate(query);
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
    step = 2 * most / MOST;
    offset = -most * (numbers.length >> 2);
    float scale = 1 / step;
    // Half a step more, so that cutting off the fraction rounds.
    float middle = MOST / 2f + 0.5f;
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
