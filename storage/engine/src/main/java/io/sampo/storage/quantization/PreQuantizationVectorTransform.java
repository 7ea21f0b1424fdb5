package io.sampo.storage.quantization;

import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.VectorLimits;

/**
 * The coordinate space in which vectors are quantized and queried. Immutable.
 *
 * <p>Quantizing a query causes an error proportional to its length. If the vectors are far from the
 * origin, that error exceeds the differences between them, so the space is <em>centred</em>: the
 * centroid is subtracted from vectors and queries before rotation.
 */
public final class PreQuantizationVectorTransform {
  /**
   * Threshold for centering vectors before quantization. They are centered if the centroid's
   * distance from the origin exceeds this multiple of the data's radius.
   */
  private static final double MAX_OFFSET = 1.5;

  private final RandomRotation rotation;
  private final Distance distance;
  private final float[] centroid;
  private final double centroidSquared;
  private final boolean isCentred;
  private final float maxLength;

  /** The centroid in the transformed space. It is all zeros if centering is on. */
  private final float[] encodedCentroid;

  /** The rotated centroid of the data. */
  private final float[] rotatedMiddle;

  /**
   * Creates the transform that is applied to vectors before quantization.
   *
   * @param distance the metric; Manhattan is estimated as Euclid
   * @param isCentred true to subtract the centroid before rotating
   * @param maxLength length of the longest vector, used only for dot products
   */
  public PreQuantizationVectorTransform(
      Distance distance, float[] centroid, boolean isCentred, float maxLength) {
    this.distance = distance == Distance.MANHATTAN ? Distance.EUCLID : distance;
    this.centroid = centroid;
    this.isCentred = isCentred;
    this.maxLength = maxLength;
    centroidSquared = VectorLimits.squaredLength(centroid);
    rotation = new RandomRotation(centroid.length);
    rotatedMiddle = new float[rotation.size()];
    rotation.apply(centroid, rotatedMiddle, new float[rotation.size()]);
    encodedCentroid = isCentred ? new float[rotation.size()] : rotatedMiddle;
  }

  /** Derives the quantization transform from a sample, centering data far from the origin. */
  public static PreQuantizationVectorTransform fitting(
      Distance distance, QuantizationTrainingSample sample, float maxLength) {
    var centroid = sample.centroid();
    boolean isFar =
        Math.sqrt(VectorLimits.squaredLength(centroid)) > MAX_OFFSET * sample.radius(centroid);
    return new PreQuantizationVectorTransform(distance, centroid, isFar, maxLength);
  }

  /** Returns the dimension of rotated vectors, padded to a multiple of 64. */
  public int size() {
    return rotation.size();
  }

  public float[] centroid() {
    return centroid;
  }

  public float[] encodedCentroid() {
    return encodedCentroid;
  }

  public boolean isCentred() {
    return isCentred;
  }

  public float maxLength() {
    return maxLength;
  }

  boolean isEuclid() {
    return distance == Distance.EUCLID;
  }

  double middleSquared() {
    return centroidSquared;
  }

  /** Converts a vector to this space; {@code spare} is a scratch array of the output's length. */
  public void apply(float[] vector, float[] encoded, float[] spare) {
    apply(vector, 1, encoded, spare);
  }

  /** Rotates a query, first subtracting {@code weight} times the centroid if centering is on. */
  void apply(float[] vector, float weight, float[] encoded, float[] spare) {
    if (!isCentred) {
      rotation.apply(vector, encoded, spare);
      return;
    }
    for (int i = 0; i < centroid.length; i++) {
      spare[i] = vector[i] - weight * centroid[i];
    }
    rotation.apply(spare, encoded, spare);
  }

  /**
   * Returns {@code centroid · (vector - base)}, which corrects a dot product for the centering of
   * the vectors. Both inputs must be rotated. Returns 0 for Euclid, or if centering is off.
   */
  float shift(float[] base, float[] vector) {
    if (!isCentred || isEuclid()) {
      return 0;
    }
    float a = 0;
    float b = 0;
    float c = 0;
    float d = 0;
    for (int i = 0; i < vector.length; i += 4) {
      a += rotatedMiddle[i] * (vector[i] - base[i]);
      b += rotatedMiddle[i + 1] * (vector[i + 1] - base[i + 1]);
      c += rotatedMiddle[i + 2] * (vector[i + 2] - base[i + 2]);
      d += rotatedMiddle[i + 3] * (vector[i + 3] - base[i + 3]);
    }
    return (a + b) + (c + d);
  }
}
