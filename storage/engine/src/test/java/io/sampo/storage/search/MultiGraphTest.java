package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.SegmentStatsCollector;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares multivector search on an HNSW graph with exact search. */
class MultiGraphTest {
  private static final int DIMENSIONS = 24;
  private static final int POINTS = 16_000;
  private static final int QUERIES = 30;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  /** An ef small enough that the graph is cheaper than a code scan even for so few points. */
  private static final SearchParams NARROW = new SearchParams(16L, false, false, null, null, null);

  @TempDir Path folder;
  private final Random random = new Random(4);

  private EngineHarness rig(Distance distance, @Nullable Datatype datatype) {
    var hnsw = new HnswConfig(null, 40L, 10L, null, null, null, null, null, null, null);
    var params = new VectorParams(DIMENSIONS, distance, hnsw, null, null, null, datatype, true);
    var soon = new OptimizersConfig(null, null, 1L, null, null, 80L, null, null, null);
    return new EngineHarness(
        folder,
        EngineHarness.config(VectorsConfig.unnamed(params), soon),
        LocalDisk.INSTANCE,
        1 << 26);
  }

  /** Returns two to six token vectors from one of a hundred topics. */
  private VectorValue multi() {
    var flat = new float[(2 + random.nextInt(5)) * DIMENSIONS];
    int number = random.nextInt(100);
    for (int from = 0; from < flat.length; from += DIMENSIONS) {
      var topic = new Random(number);
      var word = new Random(1_000 + random.nextInt(30));
      for (int i = from; i < from + DIMENSIONS; i++) {
        flat[i] =
            (float)
                (topic.nextGaussian() + 0.7 * word.nextGaussian() + 0.3 * random.nextGaussian());
      }
    }
    return new VectorValue.Multi(flat, DIMENSIONS);
  }

  /** Upserts points, of which one in a hundred has no vector. */
  private void put(EngineHarness rig, int from, int to) {
    rig.apply(
        new UpdateOperation.Upsert(
            LongStream.range(from, to)
                .mapToObj(id ->
                    new Point(
                        PointId.num(id),
                        id % 100 == 7 ? Map.of() : Map.of("", multi()),
                        Payload.EMPTY))
                .toList()));
  }

  private static List<ScoredPoint> search(
      EngineHarness rig, VectorValue query, Filter filter, SearchParams params) {
    return rig.searching(new ShardVectorSearchRequest("", query, filter, params, null, 10)).join();
  }

  /** Returns the recall of graph search, and checks that each hit has its exact score. */
  private double recall(EngineHarness rig, Filter filter) {
    var view = rig.engine().view();
    long hits = 0;
    for (int i = 0; i < QUERIES; i++) {
      var search = new ShardVectorSearchRequest("", multi(), filter, NARROW, null, 10);
      var query = NearestQuery.of(view.schema().require(""), search, EngineHarness.LATE);
      assertThat(SearchPlan.of(view.seen(), query)).first().isInstanceOf(GraphSearch.class);
      var found = rig.searching(search).join();
      hits += search(rig, search.query(), filter, EXACT).stream().filter(found::contains).count();
    }
    return hits / (10.0 * QUERIES);
  }

  @ParameterizedTest
  @CsvSource("COSINE,")
  void findsNearlyAllOfTheBestAlsoAfterAMergeAndARestart(
      Distance distance, @Nullable Datatype datatype) {
    try (var rig = rig(distance, datatype)) {
      put(rig, 0, POINTS / 2);
      rig.runBackground();
      put(rig, POINTS / 2, POINTS);
      rig.runBackground();
      assertThat(SegmentStatsCollector.indexedVectors(rig.engine().view().segments()))
          .isEqualTo(POINTS * 99L / 100);
      assertThat(recall(rig, Filter.ALL)).isGreaterThan(0.9);

      rig.apply(
          new UpdateOperation.DeletePoints(
              LongStream.range(0, 1_000).mapToObj(PointId::num).toList()));
      rig.flush();
      rig.reopen();
      var some = LongStream.range(1_000, 3_000).mapToObj(PointId::num).collect(Collectors.toSet());
      assertThat(recall(rig, Filter.mustNot(new Condition.HasId(some)))).isGreaterThan(0.9);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"DOT,", "EUCLID,", "MANHATTAN,FLOAT16"})
  void findsNearlyAllOfTheBestWithMoreMetrics(Distance distance, @Nullable Datatype datatype) {
    findsNearlyAllOfTheBestAlsoAfterAMergeAndARestart(distance, datatype);
  }

  @Test
  void indexedOnlySearchFindsPointsOnceTheyHaveAGraph() {
    var indexed = new SearchParams(null, false, true, null, null, null);
    try (var rig = rig(Distance.COSINE, null)) {
      put(rig, 0, 1_000);
      assertThat(search(rig, multi(), Filter.ALL, indexed)).isEmpty();
      rig.runBackground();
      assertThat(search(rig, multi(), Filter.ALL, indexed)).hasSize(10);
    }
  }
}
