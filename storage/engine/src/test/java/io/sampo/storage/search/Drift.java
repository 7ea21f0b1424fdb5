package io.sampo.storage.search;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Ways in which the points that arrive late differ from the earlier ones. */
public enum Drift {
  /** All late points are on one new topic. */
  NEW_TOPIC,
  /** Ten tenants arrive one after another, each with a topic of its own. */
  LATE_TENANTS,
  /** All points arrive sorted along one direction. */
  SORTED;

  private static final int TENANTS = 10;

  /** Returns the points in their order of arrival, followed by queries like the late ones. */
  public List<float[][]> draw(int dimension, int early, int late, int queries) {
    var random = new Random(3);
    var topics = new float[TENANTS][dimension];
    for (var topic : topics) {
      for (int i = 0; i < dimension; i++) {
        topic[i] = (float) random.nextGaussian();
      }
    }
    var values = new ArrayList<float[][]>();
    for (int id = 0; id < early + late + queries; id++) {
      int arrival = id < early + late ? id : early + random.nextInt(late);
      var vector = VectorDistribution.ORDINARY.point(random, dimension);
      var topic = topics[this == LATE_TENANTS ? Math.max(0, arrival - early) * TENANTS / late : 0];
      float weight =
          this == SORTED ? 8f * arrival / (early + late) - 4 : arrival < early ? 0 : 1.5f;
      for (int i = 0; i < dimension; i++) {
        vector[i] += weight * topic[i];
      }
      values.add(new float[][] {vector});
    }
    return values;
  }
}
