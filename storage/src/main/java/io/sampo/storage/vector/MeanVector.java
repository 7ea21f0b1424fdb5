package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;

/**
 * One vector that stands for the several of a multivector. Multivectors with many near vectors have
 * near means, and means are compared at the cost of one pair.
 */
public final class MeanVector {
  private MeanVector() {}

  /**
   * How means are compared. Never by their dot product: the more vectors a mean has, the shorter it
   * is, though more vectors only raise a score.
   */
  public static Distance distance(Distance ofVectors) {
    return ofVectors == Distance.DOT ? Distance.COSINE : ofVectors;
  }

  /**
   * The mean, prepared as rows are; zeros where there are no vectors.
   *
   * @param flat vectors as they are compared, one after the other
   */
  public static float[] of(float[] flat, int dimension, Distance distance) {
    var mean = new float[dimension];
    float share = (float) dimension / flat.length;
    for (int from = 0; from < flat.length; from += dimension) {
      for (int i = 0; i < dimension; i++) {
        mean[i] += share * flat[from + i];
      }
    }
    return distance(distance) == Distance.COSINE ? Cosine.normalised(mean) : mean;
  }
}
