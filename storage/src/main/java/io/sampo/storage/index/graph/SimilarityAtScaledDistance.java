package io.sampo.storage.index.graph;

import io.sampo.storage.schema.Distance;

/** Converts a scaling of distance into the corresponding change of similarity. */
final class SimilarityAtScaledDistance {
  private SimilarityAtScaledDistance() {}

  /**
   * Returns the similarity at {@code times} the distance (squared, for Euclid). The dot product has
   * no distance and is returned unchanged.
   */
  static float of(Distance distance, float similarity, float times) {
    return switch (distance) {
      case COSINE -> 1 - times * (1 - similarity);
      case DOT -> similarity;
      case EUCLID, MANHATTAN -> times * similarity;
    };
  }
}
