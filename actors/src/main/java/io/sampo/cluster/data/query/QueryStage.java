package io.sampo.cluster.data.query;

import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.ScoredPoint;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a query plan. Leaf stages search the shards. Outer stages work on the merged results
 * of all shards, so the result does not depend on the number of shards.
 */
public sealed interface QueryStage {
  /** Returns the maximum number of hits that this stage returns. */
  int limit();

  /** Returns the sum of the limits of this stage and all its nested stages. */
  default long totalLimit() {
    var inner =
        switch (this) {
          case Find _ -> List.<QueryStage>of();
          case Rescore rescore -> rescore.inner();
          case Fuse fuse -> fuse.inner();
          case Compute compute -> compute.inner();
          case Diversify diversify -> List.of(diversify.candidates());
          case Shuffle shuffle -> shuffle.inner();
        };
    return limit() + inner.stream().mapToLong(QueryStage::totalLimit).sum();
  }

  /** Returns the best-first comparator. In an unordered stage, all hits compare equal. */
  default Comparator<ScoredPoint> order() {
    return switch (this) {
      case Find(var request, _) -> ShardResultMerger.order(request);
      case Rescore(_, var call, _) -> ShardResultMerger.order(call);
      case Fuse _, Compute _ -> ShardResultMerger.byScore(true);
      case Diversify _, Shuffle _ -> (_, _) -> 0;
    };
  }

  /** A leaf stage that searches all selected shards. */
  record Find(ShardQuery request, int limit) implements QueryStage {}

  /** Rescores the prefetch results with another query. */
  record Rescore(List<QueryStage> inner, ShardQuery request, int limit) implements QueryStage {}

  /** Fuses the prefetch results and drops hits that score below {@code scoreThreshold}. */
  record Fuse(List<QueryStage> inner, Fusion fusion, @Nullable Float scoreThreshold, int limit)
      implements QueryStage {
    /** Fuses the prefetch results, which must be in the order of the inner stages. */
    public List<ScoredPoint> merge(List<List<ScoredPoint>> lists) {
      return fusion.merge(lists).stream()
          .filter(hit -> scoreThreshold == null || hit.score() >= scoreThreshold)
          .limit(limit)
          .toList();
    }
  }

  /**
   * Rescores the prefetch results with a formula.
   *
   * @param defaults default values by variable name
   * @param scoreThreshold hits with lower scores are dropped
   */
  record Compute(
      List<QueryStage> inner,
      Expression formula,
      Payload defaults,
      @Nullable Float scoreThreshold,
      int limit)
      implements QueryStage {}

  /** Reranks candidates by maximal marginal relevance. */
  record Diversify(QueryStage candidates, MmrReranker diversity, int limit) implements QueryStage {}

  /** Draws a random sample from the prefetch results, determined only by the seed. */
  record Shuffle(List<QueryStage> inner, long seed, int limit) implements QueryStage {
    /** Samples the prefetch results. */
    public List<ScoredPoint> choose(List<List<ScoredPoint>> lists) {
      return ShardResultMerger.sampled(lists, seed, limit).stream()
          .map(hit -> ScoredPoint.unscored(hit.id()).of(hit.shardKey()))
          .toList();
    }
  }
}
