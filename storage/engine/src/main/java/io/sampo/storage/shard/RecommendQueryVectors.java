package io.sampo.storage.shard;

import io.sampo.storage.model.VectorValue;
import java.util.List;

/**
 * The example vectors of a recommend, discover, context or feedback query, and how they combine
 * into a score. Higher scores are better for every metric.
 */
public sealed interface RecommendQueryVectors {
  /**
   * Scores a point by its most similar example. If that example is a negative one, the score is
   * negative.
   */
  record BestScore(List<VectorValue> positive, List<VectorValue> negative)
      implements RecommendQueryVectors {}

  /**
   * Scores a point by its total similarity to the positive examples minus its total similarity to
   * the negative examples.
   */
  record SumScores(List<VectorValue> positive, List<VectorValue> negative)
      implements RecommendQueryVectors {}

  /** Ranks by the number of satisfied context pairs, then by similarity to the target. */
  record Discover(VectorValue target, List<Pair> pairs) implements RecommendQueryVectors {}

  /**
   * Scores a point by context pairs. The best score is 0, and each pair lowers it if the point is
   * closer to the negative example than to the positive one.
   */
  record Context(List<Pair> pairs) implements RecommendQueryVectors {}

  /**
   * Relevance feedback: scores by similarity to the target, adjusted by the rated examples. {@code
   * a}, {@code b} and {@code c} are the coefficients of Qdrant's {@code naive} strategy.
   */
  record Feedback(VectorValue target, List<Rated> rated, double a, double b, double c)
      implements RecommendQueryVectors {}

  /** A context pair: a point should be closer to the positive than to the negative. */
  record Pair(VectorValue positive, VectorValue negative) {}

  /** An example vector with its relevance score from the client. */
  record Rated(VectorValue example, float score) {}
}
