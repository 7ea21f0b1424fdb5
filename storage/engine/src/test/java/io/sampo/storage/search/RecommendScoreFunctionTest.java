package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.RecommendQueryVectors;
import io.sampo.storage.shard.RecommendQueryVectors.Pair;
import io.sampo.storage.shard.RecommendQueryVectors.Rated;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the scoring of example-based queries. The expected values are derived from the formulas.
 */
class RecommendScoreFunctionTest {
  private static final VectorValue ANY = new VectorValue.Dense(new float[] {1});
  private static final List<VectorValue> ONE = List.of(ANY);

  private static void assertScore(
      RecommendQueryVectors examples, double expected, double... similarities) {
    var given = new float[similarities.length];
    for (int i = 0; i < given.length; i++) {
      given[i] = (float) similarities[i];
    }
    assertThat(RecommendScoreFunction.of(examples).of(given))
        .isEqualTo((float) expected, within(1e-6f));
  }

  @Test
  void theBestExampleDecides() {
    var examples = new RecommendQueryVectors.BestScore(List.of(ANY, ANY), ONE);

    assertScore(examples, 0.7222222, 0.8, 0.1, 0.3);
    assertScore(examples, -0.6875, 0.2, 0.1, 0.6);
  }

  @Test
  void withoutPositivesAllScoresAreBelowZero() {
    assertScore(new RecommendQueryVectors.BestScore(List.of(), ONE), -0.25, -1);
  }

  @Test
  void negativesCountAgainstThePositives() {
    assertScore(new RecommendQueryVectors.SumScores(List.of(ANY, ANY), ONE), 0.5, 0.4, 0.3, 0.2);
  }

  @Test
  void pairsCountMoreThanTheTarget() {
    var examples = new RecommendQueryVectors.Discover(ANY, List.of(new Pair(ANY, ANY)));

    assertScore(examples, 1.6875, 0.5, 0.4, 0.6);
    assertScore(examples, -0.3125, 0.4, 0.5, 0.6);
    assertScore(examples, 0.6875, 0.4, 0.4, 0.6);
  }

  @Test
  void onlyTheWrongSideOfAPairCostsSomething() {
    var examples = new RecommendQueryVectors.Context(List.of(new Pair(ANY, ANY)));

    assertScore(examples, -0.2857143, 0.2, 0.6);
    assertScore(examples, 0, 0.6, 0.2);
  }

  @Test
  void higherRatedExamplesPullAwayFromLowerRatedOnes() {
    var examples =
        new RecommendQueryVectors.Feedback(
            ANY, List.of(new Rated(ANY, 0.1f), new Rated(ANY, 0.9f)), 1, 2, 3);

    // The higher-rated example comes first: 0.8² · 3 · (0.5 − 0.2) + 1 · 0.7.
    assertScore(examples, 1.276, 0.5, 0.2, 0.7);
  }
}
