package io.sampo.storage.index.graph;

import io.sampo.storage.schema.Distance;

/**
 * The stopping criteria of a graph search.
 *
 * @param rows the beam width, not counting rows that the filter rejects
 * @param beyond early termination margin: the search stops once the next candidate is farther than
 *     the worst result by this fraction of its distance; infinity disables it
 * @param rank the rank of that worst result, counted from 1
 */
record GraphSearchStopCriteria(int rows, float beyond, int rank) {
  /** Minimum number of results to track, as fewer make early termination unreliable. */
  static final int MIN_RESULTS = 10;

  static GraphSearchStopCriteria of(int rows) {
    return new GraphSearchStopCriteria(rows, Float.POSITIVE_INFINITY, MIN_RESULTS);
  }

  /**
   * Returns the stopping criteria of a graph search for {@code most} results. A search on quantized
   * vectors gets a longer candidate list, but stops once the remaining candidates are too far away,
   * which saves a quarter of the work at equal recall. A larger {@code ef} makes it stop later.
   */
  static GraphSearchStopCriteria of(GraphSettings settings, int ef, int most, Distance distance) {
    int width = settings.width(ef);
    if (distance == Distance.DOT) {
      return of(width); // the dot product is not a distance, so no early termination
    }
    int rank = Math.max(most, MIN_RESULTS);
    float growth = (float) Math.log(ef);
    if (!settings.coded()) {
      return new GraphSearchStopCriteria(width, Math.max(0.05f, 0.083f * growth - 0.216f), rank);
    }
    int more = (int) (1.5 * Math.max(0, width - settings.width(most)));
    return new GraphSearchStopCriteria(
        width + more, Math.max(0.04f, 0.061f * growth - 0.145f), rank);
  }

  boolean stopsEarly() {
    return beyond != Float.POSITIVE_INFINITY;
  }

  /**
   * Returns the minimum similarity of a row worth expanding. It never decreases during a search.
   *
   * @param worst score of the worst result, or negative infinity while there are too few
   */
  float floor(Distance distance, float worst) {
    if (worst == Float.NEGATIVE_INFINITY || !stopsEarly()) {
      return Float.NEGATIVE_INFINITY;
    }
    return ScaledDistanceScoreConverter.of(distance, worst, 1 + beyond);
  }
}
