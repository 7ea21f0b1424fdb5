package io.sampo.storage.search;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.RecommendQueryVectors;
import io.sampo.storage.shard.RecommendQueryVectors.Pair;
import io.sampo.storage.shard.RecommendQueryVectors.Rated;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines a point's similarities to several example vectors into one score.
 *
 * @param vectors the example vectors
 * @param positives for {@code best_score}, the number of positive examples, which come first; 0 for
 *     other queries
 * @param start the example near which a graph search for the best scores starts, or -1 if the graph
 *     is not searched by this score
 * @param maxScore a score that no point exceeds
 * @param weights the weights if the score is a weighted sum, otherwise {@code null}
 */
record RecommendScoreFunction(
    List<VectorValue> vectors,
    Combination combination,
    int positives,
    int start,
    float maxScore,
    float @Nullable [] weights) {
  /**
   * The margin by which a point must be closer to the positive than to the negative example of a
   * context pair. It equals the float32 epsilon.
   */
  private static final float MARGIN = 1.1920929e-7f;

  RecommendScoreFunction {
    vectors = List.copyOf(vectors);
  }

  private static RecommendScoreFunction sum(List<VectorValue> vectors, float[] weights) {
    return new RecommendScoreFunction(
        vectors,
        similarities -> sum(similarities, weights),
        0,
        -1,
        Float.POSITIVE_INFINITY,
        weights);
  }

  /** Returns the same scoring function for other example vectors, given in the same order. */
  RecommendScoreFunction with(List<VectorValue> others) {
    return new RecommendScoreFunction(others, combination, positives, start, maxScore, weights);
  }

  /** Returns true for a discovery query, whose target follows the pairs. */
  boolean hasTarget() {
    return start >= 0 && vectors.size() % 2 == 1;
  }

  /** Returns true for a context query, in which all points that satisfy the pairs tie. */
  boolean isContext() {
    return start >= 0 && !hasTarget();
  }

  /** Reduces the similarities to all examples to one score. */
  @FunctionalInterface
  interface Combination {
    float of(float[] similarities);
  }

  /** Returns the score for the given similarities, which are ordered like {@code vectors}. */
  float of(float[] similarities) {
    return combination.of(similarities);
  }

  static RecommendScoreFunction of(RecommendQueryVectors examples) {
    return switch (examples) {
      case RecommendQueryVectors.BestScore(var positive, var negative) ->
          new RecommendScoreFunction(
              both(positive, negative),
              similarities -> best(similarities, positive.size()),
              positive.size(),
              -1,
              1,
              null);
      case RecommendQueryVectors.SumScores(var positive, var negative) -> {
        var weights = new float[positive.size() + negative.size()];
        Arrays.fill(weights, 0, positive.size(), 1);
        Arrays.fill(weights, positive.size(), weights.length, -1);
        yield sum(both(positive, negative), weights);
      }
      case RecommendQueryVectors.Discover(var target, var pairs) ->
          new RecommendScoreFunction(
              both(flat(pairs), List.of(target)),
              RecommendScoreFunction::discovered,
              0,
              2 * pairs.size(),
              pairs.size() + 1,
              null);
      case RecommendQueryVectors.Context(var pairs) ->
          new RecommendScoreFunction(
              flat(pairs), RecommendScoreFunction::context, 0, pairs.isEmpty() ? -1 : 0, 0, null);
      case RecommendQueryVectors.Feedback feedback -> feedback(feedback);
    };
  }

  private static List<VectorValue> both(List<VectorValue> first, List<VectorValue> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static List<VectorValue> flat(List<Pair> pairs) {
    return pairs.stream().flatMap(pair -> Stream.of(pair.positive(), pair.negative())).toList();
  }

  private static float best(float[] similarities, int positives) {
    float positive = largest(similarities, 0, positives);
    float negative = largest(similarities, positives, similarities.length);
    return positive > negative ? scaledSigmoid(positive) : -scaledSigmoid(negative);
  }

  private static float largest(float[] values, int from, int to) {
    float largest = Float.NEGATIVE_INFINITY;
    for (int i = from; i < to; i++) {
      largest = Math.max(largest, values[i]);
    }
    return largest;
  }

  private static float sum(float[] similarities, float[] weights) {
    float sum = 0;
    for (int i = 0; i < similarities.length; i++) {
      sum += weights[i] * similarities[i];
    }
    return sum;
  }

  /**
   * Computes a point's score in a discovery search. The array holds its similarities to the
   * examples of the context pairs, followed by its similarity to the target.
   */
  private static float discovered(float[] similarities) {
    int won = 0;
    for (int i = 0; i + 1 < similarities.length; i += 2) {
      won += similarities[i] > similarities[i + 1] ? 1 : 0;
      won -= similarities[i] < similarities[i + 1] ? 1 : 0;
    }
    return won + scaledSigmoid(similarities[similarities.length - 1]);
  }

  private static float context(float[] similarities) {
    float sum = 0;
    for (int i = 0; i < similarities.length; i += 2) {
      sum += fastSigmoid(Math.min(similarities[i] - similarities[i + 1] - MARGIN, 0));
    }
    return sum;
  }

  /** Maps a value monotonically into (-1, 1). */
  private static float fastSigmoid(float value) {
    return value / (1 + Math.abs(value));
  }

  /** Maps a value monotonically into (0, 1). */
  static float scaledSigmoid(float value) {
    return 0.5f * (fastSigmoid(value) + 1);
  }

  /**
   * Builds the relevance feedback score: each pair of examples adds a weight that grows with their
   * rating difference.
   */
  private static RecommendScoreFunction feedback(RecommendQueryVectors.Feedback feedback) {
    var rated = new ArrayList<>(feedback.rated());
    rated.sort(Comparator.comparingDouble((Rated item) -> -item.score()));
    var weights = new float[rated.size() + 1];
    weights[rated.size()] = (float) feedback.a();
    for (int better = 0; better < rated.size(); better++) {
      for (int worse = better + 1; worse < rated.size(); worse++) {
        double confidence = rated.get(better).score() - rated.get(worse).score();
        if (confidence > 0) {
          double pull = Math.pow(confidence, feedback.b()) * feedback.c();
          weights[better] += (float) pull;
          weights[worse] -= (float) pull;
        }
      }
    }
    return sum(
        both(rated.stream().map(Rated::example).toList(), List.of(feedback.target())), weights);
  }
}
