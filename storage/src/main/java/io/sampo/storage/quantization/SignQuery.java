package io.sampo.storage.quantization;

import io.sampo.storage.schema.Distance;

/**
 * A query as {@link SignKernels} compare it with codes: for every four dimensions the sixteen sums
 * that signs can make of them, in six bits each. One thread; reused from query to query.
 */
public final class SignQuery {
  /** Largest entry of a table: four of them fit a byte. */
  static final int MOST = 63;

  final Rotation rotation;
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

  public SignQuery(Rotation rotation) {
    this.rotation = rotation;
    rotated = new float[rotation.size()];
    spare = new float[rotation.size()];
    tables = new byte[4 * rotation.size()];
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

  /** How far the query is from a rotated vector. */
  public float distanceTo(float[] middle) {
    float squares = 0;
    for (int i = 0; i < middle.length; i++) {
      float gap = rotated[i] - middle[i];
      squares += gap * gap;
    }
    return (float) Math.sqrt(squares);
  }

  /** The similarity to a rotated vector: to rotate both does not change it. */
  public float similarityTo(float[] middle, Distance distance) {
    if (distance == Distance.EUCLID) {
      var gap = distanceTo(middle);
      return -gap * gap;
    }
    float product = 0;
    for (int i = 0; i < middle.length; i++) {
      product += rotated[i] * middle[i];
    }
    return product;
  }

  /** Makes ready for a query, prepared as points are. */
  public void set(float[] query) {
    rotation.apply(query, rotated, spare);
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
