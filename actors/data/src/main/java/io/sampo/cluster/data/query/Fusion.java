package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.PointAddress;
import io.sampo.storage.model.ScoredPoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** A method for fusing ranked lists into one by summing each point's per-list scores. */
public sealed interface Fusion {
  /** Returns each hit's contribution to the fused score; {@code list} is the index of its list. */
  float[] scores(List<ScoredPoint> hits, int list);

  /**
   * Reciprocal rank fusion (RRF). {@code weights} has one entry per ranked list; if it is empty,
   * every list has weight 1.
   */
  record ReciprocalRank(long k, List<Float> weights) implements Fusion {
    private static final long DEFAULT_K = 2;

    public static final ReciprocalRank DEFAULT = new ReciprocalRank(DEFAULT_K, List.of());

    public ReciprocalRank {
      weights = List.copyOf(weights);
    }

    @Override
    public float[] scores(List<ScoredPoint> hits, int list) {
      float weight = weights.isEmpty() ? 1 : weights.get(list);
      var scores = new float[hits.size()];
      for (int rank = 0; weight > 0 && rank < scores.length; rank++) {
        scores[rank] = 1 / ((rank + 1) / weight + k - 1);
      }
      return scores;
    }
  }

  /**
   * Distribution-based score fusion (DBSF). Each list's scores are normalized using the range mean
   * ± 3σ, then multiplied by the list's weight. If {@code weights} is empty, every list has weight
   * 1.
   */
  record DistributionBased(List<Float> weights) implements Fusion {
    private static final float UNDECIDED = 0.5f;

    public DistributionBased {
      weights = List.copyOf(weights);
    }

    @Override
    public float[] scores(List<ScoredPoint> hits, int list) {
      float weight = weights.isEmpty() ? 1 : weights.get(list);
      double mean = hits.stream().mapToDouble(ScoredPoint::score).average().orElse(0);
      double squares = 0;
      for (var hit : hits) {
        squares += (hit.score() - mean) * (hit.score() - mean);
      }
      double deviation = hits.size() < 2 ? 0 : Math.sqrt(squares / (hits.size() - 1));
      var scores = new float[hits.size()];
      for (int i = 0; i < scores.length; i++) {
        float normalized =
            deviation == 0
                ? UNDECIDED
                : (float) ((hits.get(i).score() - mean + 3 * deviation) / (6 * deviation));
        scores[i] = weight * normalized;
      }
      return scores;
    }
  }

  /**
   * Fuses the lists into one, sorted by descending fused score. If a point is in several lists, its
   * other fields come from its first occurrence.
   */
  default List<ScoredPoint> merge(List<List<ScoredPoint>> lists) {
    var sums = new LinkedHashMap<PointAddress, ScoredPoint>();
    for (int list = 0; list < lists.size(); list++) {
      var hits = lists.get(list);
      var scores = scores(hits, list);
      for (int i = 0; i < scores.length; i++) {
        sums.merge(
            PointAddress.of(hits.get(i)),
            hits.get(i).with(scores[i]),
            (known, other) -> known.with(known.score() + other.score()));
      }
    }
    var merged = new ArrayList<>(sums.values());
    merged.sort(ScoredPoint.bestFirst(true));
    return merged;
  }
}
