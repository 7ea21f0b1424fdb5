package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;

/**
 * Reduces a multivector to its mean vector. Similar multivectors have close means, which are as
 * cheap to compare as single vectors.
 */
public final class MultivectorMeanPooling {
  private MultivectorMeanPooling() {}

  /**
   * Returns the metric for comparing mean vectors: cosine for the dot product, otherwise the given
   * metric. The dot product would penalize points with many vectors. Their means are shorter,
   * although additional vectors can only raise a MaxSim score.
   */
  public static Distance distance(Distance ofVectors) {
    return ofVectors == Distance.DOT ? Distance.COSINE : ofVectors;
  }

  /**
   * Returns the mean, normalized if its metric is cosine, or zeros if there are no vectors.
   *
   * @param flat the preprocessed vectors, concatenated
   */
  public static float[] of(float[] flat, int dimension, Distance distance) {
    var mean = new float[dimension];
    float share = (float) dimension / flat.length;
    for (int from = 0; from < flat.length; from += dimension) {
      for (int i = 0; i < dimension; i++) {
        mean[i] += share * flat[from + i];
      }
    }
    return distance(distance) == Distance.COSINE ? CosineNormalizer.normalised(mean) : mean;
  }
}
