package io.sampo.storage.search;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.shard.ShardStats.GraphStats;
import io.sampo.storage.shard.ShardStats.VectorStats;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests searches on a shard whose HNSW graph is built in the background. */
class GraphSearchTest {
  private static final int DIMENSIONS = 64;
  private static final int POINTS = 6_000;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  /** An indexing threshold (in KB) of a twentieth of all points. */
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, null, null, null, 80L, null, null, null);

  @TempDir Path folder;

  private final Random random = new Random(3);

  private EngineHarness rig() {
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, Distance.COSINE));
    return new EngineHarness(
        folder, EngineHarness.config(vectors, SOON), LocalDisk.INSTANCE, 1 << 20);
  }

  /** Returns a vector near one of twenty cluster centers. */
  private float[] vector() {
    var centre = new Random(random.nextInt(20));
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (centre.nextGaussian() + 0.6 * random.nextGaussian());
    }
    return vector;
  }

  private void fill(EngineHarness rig, int from, int to) {
    for (int first = from; first < to; first += 500) {
      var points = new ArrayList<Point>();
      for (int id = first; id < first + 500; id++) {
        points.add(point(id, vector()));
      }
      rig.apply(new UpdateOperation.Upsert(points));
    }
  }

  private static List<PointId> search(EngineHarness rig, float[] query, SearchParams params) {
    var search =
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(query), Filter.ALL, params, null, 10);
    return rig.searching(search).join().stream().map(ScoredPoint::id).toList();
  }

  private double recall(EngineHarness rig) {
    int hits = 0;
    for (int i = 0; i < 100; i++) {
      var query = vector();
      var found = new ArrayList<>(search(rig, query, SearchParams.DEFAULT));
      found.retainAll(search(rig, query, EXACT));
      hits += found.size();
    }
    return hits / 1000.0;
  }

  @Test
  void vectorsAreIndexedInTheBackgroundAndServeAfterARestart() {
    try (var rig = rig()) {
      fill(rig, 0, POINTS);
      assertThat(rig.engine().info().indexedVectors()).isZero();
      assertThat(rig.engine().info().status()).isEqualTo(CollectionInfo.Status.YELLOW);
      assertThat(recall(rig)).as("without a graph").isGreaterThan(0.999);

      rig.runBackground();

      assertThat(rig.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
      assertThat(rig.engine().info().indexedVectors()).isEqualTo(POINTS);
      assertThat(rig.engine().stats().segments())
          .flatExtracting(segment -> segment.vectors().values())
          .extracting(VectorStats::graph)
          .contains(new GraphStats(POINTS, 16, 100));
      assertThat(recall(rig)).isGreaterThan(0.97);

      rig.flush();
      rig.reopen();

      assertThat(rig.engine().info().indexedVectors()).isEqualTo(POINTS);
      assertThat(recall(rig)).isGreaterThan(0.97);
    }
  }

  @Test
  void whatIsDeletedOrChangedAfterwardsIsNotFoundAsItWas() {
    try (var rig = rig()) {
      fill(rig, 0, POINTS);
      rig.runBackground();
      fill(rig, 0, 500);
      rig.apply(
          new UpdateOperation.DeletePoints(
              LongStream.range(500, 1000).mapToObj(PointId::num).toList()));

      assertThat(recall(rig)).isGreaterThan(0.97);
      assertThat(rig.engine().info().indexedVectors()).isEqualTo(POINTS - 1000);
      for (int i = 0; i < 100; i++) {
        assertThat(search(rig, vector(), SearchParams.DEFAULT))
            .hasSize(10)
            .doesNotHaveDuplicates()
            .noneMatch(id -> id instanceof PointId.Num(var n) && n >= 500 && n < 1000);
      }
    }
  }

  /**
   * When there are several graphs, each is searched with a smaller ef than a single graph would be.
   */
  @Test
  void aSegmentThatHasMostOfTheBestIsSearchedOnceMoreAndWider() {
    try (var rig = rig()) {
      fill(rig, 0, POINTS);
      rig.runBackground();
      int before = 0;
      int after = 0;
      for (int i = 0; i < 50; i++) {
        var look = new NarrowSearch(rig, vector());
        before += look.recalled();
        look.review();
        after += look.recalled();
      }
      assertThat(before).isLessThan(480);
      assertThat(after).isGreaterThan(492);
    }
  }

  /** A graph search with a reduced ef, as if the graph held only a small share of all points. */
  private static final class NarrowSearch {
    private final TopHits best;
    private final Set<PointId> expected;
    private final SegmentSearchStrategy searcher;
    private final ShardSearcher view;

    NarrowSearch(EngineHarness rig, float[] vector) {
      view = rig.engine().view();
      expected = Set.copyOf(search(rig, vector, EXACT));
      var wanted = new VectorValue.Dense(vector);
      var search =
          new ShardVectorSearchRequest("", wanted, Filter.ALL, SearchParams.DEFAULT, null, 10);
      var query = NearestQuery.of(view.schema().require(""), search, EngineHarness.LATE);
      best = new TopHits(view.segments(), 10, Distance.DOT, Float.NEGATIVE_INFINITY);
      int number = 0;
      while (view.segments().get(number).bound() == 0) {
        number++;
      }
      var segment = view.segments().get(number);
      var plan = FilterPlan.of(Filter.ALL, segment, EngineHarness.LATE);
      var slot = (DenseFieldStorage) segment.segment().vectors(0);
      var walk =
          new GraphSearch.WalkParams(
              HnswSearchBeamWidth.of(100, 10, 0.001),
              1,
              10,
              new GraphScoringMode.Vectors(),
              false,
              null);
      var searched = new SearchedSegment(segment, number, 0, plan);
      searcher =
          new GraphSearch(
              query,
              searched,
              Objects.requireNonNull(slot.graph()),
              walk,
              new ExactDenseScan(query, searched, slot.rows()));
      try (var tally = view.usage().tally()) {
        searcher.search(0, 1, best, tally);
      }
    }

    void review() {
      try (var tally = view.usage().tally()) {
        searcher.finish(best, tally);
      }
    }

    int recalled() {
      assertThat(best.size()).isEqualTo(10);
      return (int)
          IntStream.range(0, best.size())
              .filter(i -> expected.contains(best.view(i).id(best.row(i))))
              .count();
    }
  }
}
