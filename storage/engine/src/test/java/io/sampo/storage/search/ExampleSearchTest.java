package io.sampo.storage.search;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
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
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.RecommendQueryVectors;
import io.sampo.storage.shard.RecommendQueryVectors.Rated;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardRecommendRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares multi-example searches on an HNSW graph with exact search. */
class ExampleSearchTest {
  private static final int DIMENSIONS = 64;
  private static final int POINTS = 8_000;
  private static final int QUERIES = 50;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, null, null, null, 80L, null, null, null);

  /** The indexed shard of each metric. The tests only read, so they share it. */
  private static final Map<Distance, EngineHarness> SHARDS = new EnumMap<>(Distance.class);

  @TempDir static Path folder;

  private final Random random = new Random(6);
  private EngineHarness rig;

  @BeforeEach
  void selectCosine() {
    rig = SHARDS.computeIfAbsent(Distance.COSINE, ExampleSearchTest::createShard);
  }

  private static EngineHarness createShard(Distance distance) {
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, distance));
    var rig =
        new EngineHarness(folder.resolve(distance.name()), EngineHarness.config(vectors, SOON));
    var random = new Random(5);
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      points.add(point(id, vector(random)));
    }
    rig.apply(new UpdateOperation.Upsert(points));
    rig.runBackground();
    return rig;
  }

  @AfterAll
  static void close() {
    SHARDS.values().forEach(EngineHarness::close);
    SHARDS.clear();
  }

  /** Returns a vector near one of twenty cluster centers. */
  private static float[] vector(Random random) {
    var centre = new Random(random.nextInt(20));
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (centre.nextGaussian() + 0.6 * random.nextGaussian());
    }
    return vector;
  }

  private List<VectorValue> vectors(int count) {
    return Stream.generate(() -> (VectorValue) new VectorValue.Dense(vector(random)))
        .limit(count)
        .toList();
  }

  private List<ScoredPoint> search(
      RecommendQueryVectors examples, Filter filter, SearchParams params) {
    var search = new ShardRecommendRequest("", examples, filter, params, null, 10);
    return rig.engine()
        .view()
        .read(new ShardReadRequest.ByExamples(search), EngineHarness.LATE)
        .toCompletableFuture()
        .join();
  }

  /** Returns the recall, and checks that each hit has its exact score. */
  private double recall(RecommendQueryVectors examples, Filter filter) {
    var exact =
        search(examples, filter, EXACT).stream()
            .collect(Collectors.toMap(ScoredPoint::id, ScoredPoint::score));
    int hits = 0;
    for (var found : search(examples, filter, SearchParams.DEFAULT)) {
      var score = exact.get(found.id());
      if (score != null) {
        assertThat(found.score()).isCloseTo(score, within(1e-4f * Math.max(1, Math.abs(score))));
        hits++;
      }
    }
    return hits / 10.0;
  }

  /**
   * Returns the ratio of vector bytes compared by exact search to those compared by graph search.
   */
  private double saving(RecommendQueryVectors examples) {
    long before = compared();
    search(examples, Filter.ALL, SearchParams.DEFAULT);
    long between = compared();
    search(examples, Filter.ALL, EXACT);
    return (compared() - between) / (double) (between - before);
  }

  private long compared() {
    return rig.engine().stats().usage().of(Counter.CPU);
  }

  @ParameterizedTest
  @EnumSource(names = "COSINE")
  void theBestScoreIsLookedForAroundEachPositive(Distance distance) {
    rig = SHARDS.computeIfAbsent(distance, ExampleSearchTest::createShard);
    double sum = 0;
    for (int i = 0; i < QUERIES; i++) {
      sum += recall(new RecommendQueryVectors.BestScore(vectors(3), vectors(1)), Filter.ALL);
    }
    assertThat(sum / QUERIES).isGreaterThan(0.95);
    assertThat(saving(new RecommendQueryVectors.BestScore(vectors(3), vectors(1))))
        .isGreaterThan(10);
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COSINE")
  void findsTheBestScoreWithMoreMetrics(Distance distance) {
    theBestScoreIsLookedForAroundEachPositive(distance);
  }

  @Test
  void negativesThatWinEverywhereLeaveAComparisonOfAll() {
    var same = vectors(1);
    assertThat(recall(new RecommendQueryVectors.BestScore(same, same), Filter.ALL)).isEqualTo(1);
    assertThat(recall(new RecommendQueryVectors.BestScore(List.of(), same), Filter.ALL))
        .isEqualTo(1);
  }

  @Test
  void aFilterThatLeavesFewIsKept() {
    var few = LongStream.range(0, 30).mapToObj(PointId::num).collect(Collectors.toSet());
    var filter = Filter.must(new Condition.HasId(few));
    var examples = new RecommendQueryVectors.BestScore(vectors(2), vectors(1));
    assertThat(recall(examples, filter)).isEqualTo(1);
    assertThat(search(examples, filter, SearchParams.DEFAULT))
        .extracting(ScoredPoint::id)
        .isSubsetOf(few);
  }

  @Test
  void sumsOfDotProductsAreOneSearch() {
    double sums = 0;
    double feedback = 0;
    for (int i = 0; i < QUERIES; i++) {
      sums += recall(new RecommendQueryVectors.SumScores(vectors(3), vectors(1)), Filter.ALL);
      var rated = List.of(new Rated(vectors(1).get(0), 0.9f), new Rated(vectors(1).get(0), 0.2f));
      feedback +=
          recall(
              new RecommendQueryVectors.Feedback(vectors(1).get(0), rated, 1, 1, 0.3), Filter.ALL);
    }
    assertThat(sums / QUERIES).isGreaterThan(0.95);
    assertThat(feedback / QUERIES).isGreaterThan(0.95);
    assertThat(saving(new RecommendQueryVectors.SumScores(vectors(3), vectors(1))))
        .isGreaterThan(10);
  }

  private List<RecommendQueryVectors.Pair> pairs(int count) {
    return Stream.generate(() -> vectors(2))
        .limit(count)
        .map(two -> new RecommendQueryVectors.Pair(two.get(0), two.get(1)))
        .toList();
  }

  @Test
  void discoversOnTheGraph() {
    double sum = 0;
    for (int i = 0; i < QUERIES; i++) {
      sum +=
          recall(
              new RecommendQueryVectors.Discover(vectors(1).getFirst(), pairs(1 + i % 3)),
              Filter.ALL);
    }
    assertThat(sum / QUERIES).isGreaterThan(0.95);
    assertThat(saving(new RecommendQueryVectors.Discover(vectors(1).getFirst(), pairs(2))))
        .isGreaterThan(2);
  }

  @Test
  void findsPointsThatSatisfyTheContextAsWellAsAnExactSearch() {
    var even =
        Filter.must(
            new Condition.HasId(
                LongStream.range(0, POINTS / 2)
                    .mapToObj(id -> PointId.num(2 * id))
                    .collect(Collectors.toSet())));
    for (int i = 0; i < QUERIES; i++) {
      var context = new RecommendQueryVectors.Context(pairs(1 + i % 3));
      var filter = i % 2 == 0 ? even : Filter.ALL;
      var found = search(context, filter, SearchParams.DEFAULT);
      assertThat(found)
          .hasSize(10)
          .allMatch(hit -> filter.equals(Filter.ALL) || ((PointId.Num) hit.id()).value() % 2 == 0);
      assertThat(found.getLast().score())
          .isCloseTo(search(context, filter, EXACT).getLast().score(), within(0.02f));
    }
  }

  /** Returns a context that about half of the points satisfy. */
  private RecommendQueryVectors.Context halfSpace() {
    var example = vectors(1).getFirst();
    var opposite = VectorField.dense(example).clone();
    for (int i = 0; i < opposite.length; i++) {
      opposite[i] = -opposite[i];
    }
    return new RecommendQueryVectors.Context(
        List.of(new RecommendQueryVectors.Pair(example, new VectorValue.Dense(opposite))));
  }

  @Test
  void leavesTheGraphAloneIfManyPointsSatisfyTheContext() {
    // A narrow beam makes the graph cheaper than the scan.
    assertScoresOnlyTheHighestIds(new SearchParams(10L, false, false, null, null, null));
  }

  @Test
  void scansAContextQueryInTheOrderOfTheIds(@TempDir Path unsorted) {
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, Distance.COSINE));
    try (var shard = new EngineHarness(unsorted, EngineHarness.config(vectors, SOON))) {
      rig = shard;
      for (int id = POINTS - 1; id >= POINTS - 200; id--) {
        rig.apply(new UpdateOperation.Upsert(List.of(point(id, vector(random)))));
      }
      assertScoresOnlyTheHighestIds(SearchParams.DEFAULT);
    }
  }

  private void assertScoresOnlyTheHighestIds(SearchParams params) {
    var context = halfSpace();
    long start = compared();
    var found = search(context, Filter.ALL, params);
    long rows = (compared() - start) / (2 * DIMENSIONS * Float.BYTES);

    assertThat(found).isEqualTo(search(context, Filter.ALL, EXACT));
    assertThat(rows).isEqualTo(POINTS - ((PointId.Num) found.getLast().id()).value());
  }

  @Test
  void skipsPointsThatCannotWinATieInAnExactContextQuery() {
    var context = halfSpace();
    var all = new ShardRecommendRequest("", context, Filter.ALL, EXACT, null, POINTS);
    long start = compared();
    var ranked =
        rig.engine()
            .view()
            .read(new ShardReadRequest.ByExamples(all), EngineHarness.LATE)
            .toCompletableFuture()
            .join();
    long between = compared();
    assertThat(search(context, Filter.ALL, EXACT)).isEqualTo(ranked.subList(0, 10));
    assertThat(compared() - between).isLessThan((between - start) / 10);
  }
}
