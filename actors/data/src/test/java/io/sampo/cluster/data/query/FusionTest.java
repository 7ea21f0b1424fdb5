package io.sampo.cluster.data.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withPrecision;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests score fusion against values derived from the formulas. */
class FusionTest {
  private static final List<ScoredPoint> FOUR = Hits.ids(1, 2, 3, 4);

  private static void assertScores(float[] scores, double... expected) {
    assertThat(scores).hasSize(expected.length);
    for (int i = 0; i < expected.length; i++) {
      assertThat((double) scores[i]).as("at %d", i).isEqualTo(expected[i], withPrecision(1e-6));
    }
  }

  @Test
  void theFirstOfAListCountsHalfAndLaterOnesLess() {
    assertScores(Fusion.ReciprocalRank.DEFAULT.scores(FOUR, 0), 0.5, 0.3333333, 0.25, 0.2);
    assertScores(
        new Fusion.ReciprocalRank(60, List.of()).scores(Hits.ids(1, 2), 0), 0.0166667, 0.0163934);
  }

  @Test
  void aListOfMoreWeightFallsOffMoreSlowlyAndOneWithoutWeightCountsNothing() {
    var weighted = new Fusion.ReciprocalRank(2, List.of(3f, 0f));

    assertScores(weighted.scores(Hits.ids(1, 2, 3), 0), 0.75, 0.6, 0.5);
    assertScores(weighted.scores(Hits.ids(1, 2), 1), 0, 0);
  }

  @Test
  void scoresCountByTheirPlaceAmongTheOthers() {
    var distributions = new Fusion.DistributionBased(List.of());

    assertScores(distributions.scores(Hits.scored(1, 2, 3), 0), 0.3333333, 0.5, 0.6666667);
    assertScores(
        distributions.scores(Hits.scored(0.9, 0.8, 0.1), 0), 0.6147079, 0.5764719, 0.3088202);
    assertScores(distributions.scores(Hits.scored(7), 0), 0.5);
    assertScores(distributions.scores(Hits.scored(7, 7), 0), 0.5, 0.5);
  }

  @Test
  void whatSeveralListsHaveComesFirst() {
    var merged = Fusion.ReciprocalRank.DEFAULT.merge(List.of(Hits.ids(1, 2, 3), Hits.ids(4, 3)));

    assertThat(Hits.ids(merged)).containsExactly(3L, 4L, 1L, 2L);
    assertThat(merged.getFirst().score()).isEqualTo(1 / 4f + 1 / 3f);
  }

  @Test
  void aPointIsAsTheFirstListHasIt() {
    var first = new ScoredPoint(PointId.num(1), 7, 0.1f, null, null, null, null);
    var second = new ScoredPoint(PointId.num(1), 0, 0.2f, null, null, null, null);

    var merged = Fusion.ReciprocalRank.DEFAULT.merge(List.of(List.of(first), List.of(second)));

    assertThat(merged).containsExactly(first.with(1));
  }

  @Test
  void aThresholdKeepsWhatReachesIt() {
    var stage = new QueryStage.Fuse(List.of(), Fusion.ReciprocalRank.DEFAULT, 0.25f, 10);

    assertThat(Hits.ids(stage.merge(List.of(FOUR)))).containsExactly(1L, 2L, 3L);
  }
}
