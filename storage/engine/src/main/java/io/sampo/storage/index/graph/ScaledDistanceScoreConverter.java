package io.sampo.storage.index.graph;

import io.sampo.storage.schema.Distance;

/** Computes how a similarity score changes when the distance between the vectors is scaled. */
final class ScaledDistanceScoreConverter {
  private ScaledDistanceScoreConverter() {}

  /**
   * Returns the similarity that two vectors would have if their distance were multiplied by {@code
   * times}. For Euclid, the factor applies to the squared distance. A dot product is not a distance
   * and is returned unchanged.
   */
  static float of(Distance distance, float similarity, float times) {
    return switch (distance) {
      case COSINE -> 1 - times * (1 - similarity);
      case DOT -> similarity;
      case EUCLID, MANHATTAN -> times * similarity;
    };
  }
}
