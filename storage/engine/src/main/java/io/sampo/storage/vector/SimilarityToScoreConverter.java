package io.sampo.storage.vector;

import io.sampo.storage.schema.Distance;

/** Converts between internal similarities (higher is better) and the scores that clients see. */
public final class SimilarityToScoreConverter {
  private SimilarityToScoreConverter() {}

  /** Converts an internal similarity to the client-facing score. */
  public static float displayed(Distance distance, float similarity) {
    return switch (distance) {
      case COSINE, DOT -> similarity;
      case EUCLID -> (float) Math.sqrt(Math.abs(similarity));
      case MANHATTAN -> Math.abs(similarity);
    };
  }

  /**
   * Returns the lowest similarity that clients see as the same score. A square root maps up to
   * three adjacent floats to one.
   */
  public static float lowestEqual(Distance distance, float similarity) {
    if (distance != Distance.EUCLID || !(similarity < 0) || Float.isInfinite(similarity)) {
      return similarity;
    }
    float shown = displayed(distance, similarity);
    float lowest = similarity;
    while (displayed(distance, Math.nextDown(lowest)) == shown) {
      lowest = Math.nextDown(lowest);
    }
    return lowest;
  }

  /** Converts a client-facing score back to the internal similarity. */
  public static float inner(Distance distance, float displayed) {
    return switch (distance) {
      case COSINE, DOT -> displayed;
      case EUCLID -> -displayed * displayed;
      case MANHATTAN -> -displayed;
    };
  }

  /** Returns true if a client-facing score is strictly better than the threshold. */
  public static boolean beats(Distance distance, float displayed, float threshold) {
    return distance.largerIsBetter() ? displayed > threshold : displayed < threshold;
  }
}
