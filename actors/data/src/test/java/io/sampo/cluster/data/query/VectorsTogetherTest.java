package io.sampo.cluster.data.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.sampo.cluster.api.points.DistanceMatrix.Cell;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the vector operations that run above the shards: averaging, similarity, MMR and distance
 * matrices.
 */
class VectorsTogetherTest {
  private static final Deadline LATE = Deadline.in("test", Duration.ofDays(1));

  private static VectorValue dense(float... values) {
    return new VectorValue.Dense(values);
  }

  private static ScoredPoint point(long id, float score, float... vector) {
    return new ScoredPoint(PointId.num(id), 1, score, null, Map.of("v", dense(vector)), null, null);
  }

  private static float[] values(VectorValue vector) {
    return ((VectorValue.Dense) vector).values();
  }

  @Test
  void negativesPushTheMeanOfThePositivesAway() {
    var positive = List.of(dense(1, 0), dense(3, 2));

    assertThat(values(AverageVector.of(positive, List.of()))).containsExactly(2, 1);
    assertThat(values(AverageVector.of(positive, List.of(dense(1, 1))))).containsExactly(3, 1);
  }

  @Test
  void sparseExamplesAreAveragedByIndex() {
    var one = new VectorValue.Sparse(new int[] {1, 7}, new float[] {2, 4});
    var other = new VectorValue.Sparse(new int[] {-1, 1}, new float[] {6, 2});

    var average = (VectorValue.Sparse) AverageVector.of(List.of(one, other), List.of());

    assertThat(average.indices()).containsExactly(1, 7, -1);
    assertThat(average.values()).containsExactly(2, 2, 3);
  }

  @Test
  void matricesAreComparedByTheNearestRowOfEach() {
    var rows = new VectorValue.Multi(new float[] {0, 0, 1, 1}, 2);

    assertThat(
            PairwiseVectorScorer.similarity(
                Distance.EUCLID, rows, new VectorValue.Multi(new float[] {0, 1, 3, 0}, 2)))
        .isEqualTo(-2);
    assertThat(PairwiseVectorScorer.similarity(Distance.EUCLID, dense(0, 2), rows)).isEqualTo(-2);
  }

  @Test
  void sparseVectorsMeetAtSharedIndices() {
    var one = new VectorValue.Sparse(new int[] {1, 7, -1}, new float[] {2, 4, 1});
    var other = new VectorValue.Sparse(new int[] {7, 9, -1}, new float[] {3, 5, 2});

    assertThat(PairwiseVectorScorer.similarity(Distance.DOT, one, other)).isEqualTo(14);
  }

  @Test
  void ofTwoEqualHitsTheSecondGivesWayToAnotherKind() {
    var hits = List.of(point(1, 0.9f, 1, 0), point(2, 0.89f, 1, 0), point(3, 0.5f, 0, 1));

    var diverse = new MmrReranker("v", Distance.DOT, 0.5f).choose(hits, 2, LATE);
    var relevant = new MmrReranker("v", Distance.DOT, 0).choose(hits, 2, LATE);

    assertThat(Hits.ids(diverse)).containsExactly(1L, 3L);
    assertThat(diverse.getLast().score()).isEqualTo(0.5f);
    assertThat(Hits.ids(relevant)).containsExactly(1L, 2L);
  }

  @Test
  void diversityAndDistancesStopAtTheTimeout() {
    var over = new Deadline("Query", Duration.ofSeconds(1), System.nanoTime() - 1);
    var hits = List.of(point(1, 0.9f, 1, 0), point(2, 0.8f, 0, 1));

    assertThatThrownBy(() -> new MmrReranker("v", Distance.DOT, 0.5f).choose(hits, 2, over))
        .hasMessageContaining("timed out");
    assertThatThrownBy(() -> distances(hits, 1).page(0, over)).hasMessageContaining("timed out");
  }

  @Test
  void aMatrixOfSeveralBlocksHasEveryCellOnce() {
    var points = LongStream.range(0, 1100).mapToObj(id -> point(id, 1, (float) id, 0)).toList();
    var distances = distances(points, Integer.MAX_VALUE);
    long cell = 0;
    long wrong = 0;

    while (cell < distances.size()) {
      for (var one : distances.page(cell, LATE).cells()) {
        boolean isRight =
            one.row() == cell++ / 1099
                && one.score() > 0
                && one.score() == Math.abs(one.row() - one.column());
        wrong += isRight ? 0 : 1;
      }
    }

    assertThat(cell).isEqualTo(1100 * 1099);
    assertThat(wrong).isZero();
  }

  private static DistanceMatrixComputer distances(List<ScoredPoint> points, int limit) {
    return new DistanceMatrixComputer(points, "v", Distance.EUCLID, limit, Reservation.UNLIMITED);
  }

  @Test
  void distancesAreOfTheNearestOthers() {
    var points = List.of(point(3, 1, 4, 0), point(1, 1, 0, 0), point(2, 1, 1, 0));

    var matrix = distances(points, 1).page(0, LATE);

    assertThat(matrix.ids()).containsExactly(PointId.num(1), PointId.num(2), PointId.num(3));
    assertThat(matrix.cells())
        .containsExactly(new Cell(0, 1, 1), new Cell(1, 0, 1), new Cell(2, 1, 3));
    assertThat(distances(points.subList(0, 1), 1).page(0, LATE).ids()).isEmpty();
    assertThat(PairwiseVectorScorer.similarity(Distance.COSINE, dense(0.6f, 0.8f), dense(1, 0)))
        .isEqualTo(0.6f, within(1e-6f));
  }

  @Test
  void pairWhoseScoreIsNotFiniteIsLeftOut() {
    var points =
        List.of(
            point(0, 1, 1, 1),
            point(1, 1, 2, 2),
            point(2, 1, 3e38f, 3e38f),
            point(3, 1, Float.NaN, 0));
    for (var distance : List.of(Distance.DOT, Distance.EUCLID)) {
      for (int limit : List.of(1, 3)) {
        var distances =
            new DistanceMatrixComputer(points, "v", distance, limit, Reservation.UNLIMITED);

        assertThat(distances.page(0, LATE).cells())
            .extracting(cell -> List.of(cell.row(), cell.column()))
            .containsExactly(List.of(0, 1), List.of(1, 0));
      }
    }
  }
}
