package io.sampo.cluster.query;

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
public sealed interface Stage {
  /** Returns the maximum number of hits that this stage returns. */
  int limit();

  /** Returns the sum of the limits of this stage and all its nested stages. */
  default long totalLimit() {
    var inner =
        switch (this) {
          case Find _ -> List.<Stage>of();
          case Rescore rescore -> rescore.inner();
          case Fuse fuse -> fuse.inner();
          case Compute compute -> compute.inner();
          case Diversify diversify -> List.of(diversify.candidates());
          case Shuffle shuffle -> shuffle.inner();
        };
    return limit() + inner.stream().mapToLong(Stage::totalLimit).sum();
  }

  /**
   * Returns the best-first comparator for this stage's hits. For unordered stages, all hits compare
   * equal.
   */
  default Comparator<ScoredPoint> order() {
    return switch (this) {
      case Find(var question, _) -> Merges.order(question);
      case Rescore(_, var question, _) -> Merges.order(question);
      case Fuse _, Compute _ -> Merges.byScore(true);
      case Diversify _, Shuffle _ -> (_, _) -> 0;
    };
  }

  /** A leaf stage that searches all selected shards. */
  record Find(Question question, int limit) implements Stage {}

  /** Rescores the prefetch results with another query. */
  record Rescore(List<Stage> inner, Question question, int limit) implements Stage {}

  /**
   * Fuses the prefetch results into one list.
   *
   * @param scoreThreshold hits with lower scores are dropped
   */
  record Fuse(List<Stage> inner, Fusion fusion, @Nullable Float scoreThreshold, int limit)
      implements Stage {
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
      List<Stage> inner,
      Expression formula,
      Payload defaults,
      @Nullable Float scoreThreshold,
      int limit)
      implements Stage {}

  /** Reranks candidates by maximal marginal relevance. */
  record Diversify(Stage candidates, Diversity diversity, int limit) implements Stage {}

  /** Draws a random sample from the prefetch results, determined only by the seed. */
  record Shuffle(List<Stage> inner, long seed, int limit) implements Stage {
    /** Samples the prefetch results. */
    public List<ScoredPoint> choose(List<List<ScoredPoint>> lists) {
      return Merges.sampled(lists, seed, limit).stream()
          .map(hit -> ScoredPoint.unscored(hit.id()).of(hit.shardKey()))
          .toList();
    }
  }
}
