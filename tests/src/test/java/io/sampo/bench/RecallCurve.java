package io.sampo.bench;

import io.sampo.truth.DataSet;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;

/**
 * An engine's recall versus query time curve.
 *
 * @param points in ascending order of recall
 */
record RecallCurve(double buildSeconds, List<Point> points) {
  /** Recall levels at which engines are compared. */
  static final double[] RECALLS = {0.90, 0.95, 0.98, 0.99};

  /** Recall and query time in milliseconds at one search width (ef). */
  record Point(int width, double recall, double millis) {}

  /** Returns the point measured at this search width; throws if there is none. */
  Point at(int width) {
    return points.stream().filter(point -> point.width() == width).findFirst().orElseThrow();
  }

  /** Interpolates the query time at this recall; returns NaN if the recall is not reached. */
  double millisAt(double recall) {
    for (int i = 0; i < points.size(); i++) {
      if (points.get(i).recall() >= recall) {
        if (i == 0) {
          return points.getFirst().millis();
        }
        var below = points.get(i - 1);
        var above = points.get(i);
        double share = (recall - below.recall()) / (above.recall() - below.recall());
        return below.millis() + share * (above.millis() - below.millis());
      }
    }
    return Double.NaN;
  }

  /** Returns the ground-truth nearest neighbors of each query in the data set. */
  static int[][] truth(DataSet data, int limit) throws IOException {
    var known = data.known().orElseThrow(() -> new IOException("the data set has no answers"));
    var truth = new int[data.queries().rows()][limit];
    for (int query = 0; query < truth.length; query++) {
      for (int i = 0; i < limit; i++) {
        truth[query][i] = known.get("cosine").get("ids").get(query).get(i).asInt();
      }
    }
    return truth;
  }

  /** Returns the fraction of ground-truth neighbors that were found. */
  static double recall(int[][] found, int[][] truth) {
    int hits = 0;
    int all = 0;
    for (int i = 0; i < found.length; i++) {
      var expected = new HashSet<Integer>();
      for (var id : truth[i]) {
        expected.add(id);
      }
      all += expected.size();
      for (var id : found[i]) {
        hits += expected.contains(id) ? 1 : 0;
      }
    }
    return hits / (double) all;
  }
}
