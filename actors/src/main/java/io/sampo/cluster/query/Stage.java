package io.sampo.cluster.query;

import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.ScoredPoint;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a query. The innermost ones ask shards; those above work on what has been found, of
 * all shards together, so that answers do not depend on how many there are.
 */
public sealed interface Stage {
  /** The most hits that this stage returns. */
  int limit();

  /** The most hits that this stage and the stages inside it return together. */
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

  /** Compares hits of this stage, best first; all are equal if their values do not order them. */
  default Comparator<ScoredPoint> order() {
    return switch (this) {
      case Find(var question, _) -> Merges.order(question);
      case Rescore(_, var question, _) -> Merges.order(question);
      case Fuse _, Compute _ -> Merges.byScore(true);
      case Diversify _, Shuffle _ -> (_, _) -> 0;
    };
  }

  /** The best that there are. */
  record Find(Question question, int limit) implements Stage {}

  /** What inner stages have found, by another question. */
  record Rescore(List<Stage> inner, Question question, int limit) implements Stage {}

  /**
   * One list of several.
   *
   * @param scoreThreshold lower scores are left out
   */
  record Fuse(List<Stage> inner, Fusion fusion, @Nullable Float scoreThreshold, int limit)
      implements Stage {
    /** Of what the inner stages have found, in their order. */
    public List<ScoredPoint> merge(List<List<ScoredPoint>> lists) {
      return fusion.merge(lists).stream()
          .filter(hit -> scoreThreshold == null || hit.score() >= scoreThreshold)
          .limit(limit)
          .toList();
    }
  }

  /**
   * What inner stages have found, by a formula.
   *
   * @param defaults by the variable's name
   * @param scoreThreshold lower scores are left out
   */
  record Compute(
      List<Stage> inner,
      Expression formula,
      Payload defaults,
      @Nullable Float scoreThreshold,
      int limit)
      implements Stage {}

  /** Candidates that differ from each other. */
  record Diversify(Stage candidates, Diversity diversity, int limit) implements Stage {}

  /** Some of what inner stages have found, in any order that depends on the seed alone. */
  record Shuffle(List<Stage> inner, long seed, int limit) implements Stage {
    /** Of what the inner stages have found. */
    public List<ScoredPoint> choose(List<List<ScoredPoint>> lists) {
      return Merges.sampled(lists, seed, limit).stream()
          .map(hit -> ScoredPoint.unscored(hit.id()).of(hit.shardKey()))
          .toList();
    }
  }
}
