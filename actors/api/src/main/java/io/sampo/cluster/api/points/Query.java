package io.sampo.cluster.api.points;

import io.sampo.storage.model.Expression;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The scoring method of a query. */
public sealed interface Query {
  /** Nearest-neighbor search, diversified by MMR if {@code mmr} is set. */
  record Nearest(VectorInput input, @Nullable Mmr mmr) implements Query {}

  /** Recommendation: close to the positive examples and far from the negative ones. */
  record Recommend(List<VectorInput> positive, List<VectorInput> negative, Strategy strategy)
      implements Query {}

  /**
   * Discovery search: finds points near the target that are closer to the positive than to the
   * negative example of each context pair.
   */
  record Discover(VectorInput target, List<ContextPair> context) implements Query {}

  /**
   * Context search: finds points that are closer to the positive than to the negative example of
   * each pair.
   */
  record Context(List<ContextPair> pairs) implements Query {}

  /** Ordering by a payload field. */
  record Ordered(OrderBy orderBy) implements Query {}

  /** Fusion of the prefetch results. */
  record Fuse(Fusion fusion) implements Query {}

  /** Reciprocal rank fusion with parameters; {@code null} means the default. */
  record Rrf(@Nullable Long k, @Nullable List<Float> weights) implements Query {}

  /** Distribution-based score fusion with one weight per prefetch; {@code null} means 1 for all. */
  record Dbsf(@Nullable List<Float> weights) implements Query {}

  /** A score computed from prefetch scores and payload. */
  record Formula(Expression expression, Map<String, @Nullable Object> defaults) implements Query {}

  /**
   * BM25 text search. The request's {@code using} names the payload field.
   *
   * @param k term frequency saturation (k1), or {@code null} for the default
   * @param b document length normalization, or {@code null} for the default
   */
  record Text(String text, @Nullable Float k, @Nullable Float b) implements Query {}

  record Sample() implements Query {}

  /** Reranking of the prefetch results by a model's score for their text in payload fields. */
  record Rerank(List<JsonPath> fields, TextScorer scorer) implements Query {}

  /**
   * Relevance feedback search: close to the target, adjusted by scored examples. {@code a}, {@code
   * b} and {@code c} are the coefficients of Qdrant's {@code naive} strategy.
   */
  record RelevanceFeedback(
      VectorInput target, List<Feedback> feedback, double a, double b, double c) implements Query {}

  /** Maximal marginal relevance parameters: diversity from 0 to 1, and the number of candidates. */
  record Mmr(@Nullable Float diversity, @Nullable Long candidatesLimit) {}

  /** A positive and a negative example that split the vector space. */
  record ContextPair(VectorInput positive, VectorInput negative) {}

  /** An example with its relevance score. */
  record Feedback(VectorInput example, float score) {}

  /** How the examples of a recommendation are combined. */
  enum Strategy {
    AVERAGE_VECTOR,
    BEST_SCORE,
    SUM_SCORES
  }

  /** The fusion method: reciprocal rank or distribution-based score fusion. */
  enum Fusion {
    RRF,
    DBSF
  }
}
