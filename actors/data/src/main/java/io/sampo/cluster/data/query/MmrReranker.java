package io.sampo.cluster.data.query;

import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.SimilarityToScoreConverter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Maximal marginal relevance (Carbonell and Goldstein 1998): selects hits that are close to the
 * query but far from each other.
 *
 * @param using the name of the vector by which hits are compared
 * @param share the diversity weight, from 0 (relevance only) to 1 (diversity only)
 */
public record MmrReranker(String using, Distance distance, float share) {

  /** Selects up to {@code limit} candidates, whose vectors must be loaded. Scores are unchanged. */
  public List<ScoredPoint> choose(List<ScoredPoint> candidates, int limit, Deadline deadline) {
    try (var vectors = new PairwiseVectorScorer(distance, candidates, using)) {
      return choose(candidates, vectors, limit, deadline);
    }
  }

  private List<ScoredPoint> choose(
      List<ScoredPoint> candidates, PairwiseVectorScorer vectors, int limit, Deadline deadline) {
    var similarities = new float[candidates.size()];
    var nearestChosen = new float[candidates.size()];
    Arrays.fill(nearestChosen, Float.NEGATIVE_INFINITY);
    var isChosen = new boolean[candidates.size()];
    var chosen = new ArrayList<ScoredPoint>();
    while (chosen.size() < Math.min(limit, candidates.size())) {
      int best = -1;
      float bestValue = Float.NEGATIVE_INFINITY;
      for (int i = 0; i < isChosen.length; i++) {
        float value = isChosen[i] ? 0 : value(candidates.get(i), nearestChosen[i]);
        if (!isChosen[i] && (best < 0 || value > bestValue)) {
          best = i;
          bestValue = value;
        }
      }
      isChosen[best] = true;
      chosen.add(candidates.get(best));
      vectors.compare(best, similarities, deadline);
      for (int i = 0; i < isChosen.length; i++) {
        nearestChosen[i] = Math.max(nearestChosen[i], similarities[i]);
      }
    }
    return chosen;
  }

  private float value(ScoredPoint hit, float nearestChosen) {
    float relevance = SimilarityToScoreConverter.inner(distance, hit.score());
    return nearestChosen == Float.NEGATIVE_INFINITY
        ? relevance
        : (1 - share) * relevance - share * nearestChosen;
  }
}
