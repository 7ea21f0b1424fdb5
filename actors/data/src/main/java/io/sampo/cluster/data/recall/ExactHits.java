package io.sampo.cluster.data.recall;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The exact result of a search in one shard, against which approximate results are scored. */
final class ExactHits {
  private final List<ScoredPoint> hits;
  private final Set<PointId> ids;

  /** For each rank, the probability that the hit is among the client's results. */
  private final double[] weights;

  /**
   * Creates the reference for a search that keeps {@code limit} hits of all shards.
   *
   * @param hits best first, and not empty
   * @param shardLimit the number of hits that this shard was asked for
   * @param shards the number of shards over which the searched points are hashed
   */
  ExactHits(List<ScoredPoint> hits, int shardLimit, int limit, int shards) {
    this.hits = hits;
    ids = hits.stream().map(ScoredPoint::id).collect(Collectors.toSet());
    weights = new double[hits.size()];
    if (shards == 1 || hits.size() < shardLimit) {
      // With fewer hits than the limit, it is unknown how many the other shards add.
      Arrays.fill(weights, 1);
      return;
    }
    // The number of the client's results that are in this shard has a binomial distribution.
    double share = 1.0 / shards;
    double exactly = Math.pow(1 - share, limit);
    double more = 1;
    for (int rank = 0; rank < weights.length; rank++) {
      more = Math.max(0, more - exactly);
      weights[rank] = more;
      exactly *= (limit - rank) / (rank + 1.0) * share / (1 - share);
    }
  }

  /** Returns the expected share of the client's exact results that {@code found} contains. */
  double recallOf(List<ScoredPoint> found) {
    var foundIds = new HashSet<PointId>();
    var ties = new HashMap<Float, Integer>();
    for (var hit : found) {
      foundIds.add(hit.id());
      if (!ids.contains(hit.id())) {
        ties.merge(hit.score(), 1, Integer::sum);
      }
    }
    double missed = 0;
    for (int rank = 0; rank < weights.length; rank++) {
      var hit = hits.get(rank);
      // Another point with the same score is as good.
      if (!foundIds.contains(hit.id()) && ties.merge(hit.score(), -1, Integer::sum) < 0) {
        missed += weights[rank];
      }
    }
    return Math.max(0, 1 - missed / Arrays.stream(weights).sum());
  }
}
