package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.index.graph.ColdGraph;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.Eviction;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.vector.VectorRows;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests searches of segments whose files the page cache holds only in part. */
class ColdSearchTest {
  private static final int POINTS = 2_000;
  private static final int DIMENSION = 128;
  private static final int EF = 100;
  private static final SearchParams PARAMS =
      new SearchParams((long) EF, false, false, null, null, null);
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);
  private static final List<CacheLevel> LEVELS =
      List.of(CacheLevel.NONE, CacheLevel.CODES, CacheLevel.LINKS, CacheLevel.ROWS);
  private static final VectorValue QUERY =
      new VectorValue.Dense(VectorDistribution.ORDINARY.query(new Random(1), DIMENSION));

  @TempDir(factory = TempDirFactory.Standard.class)
  Path folder;

  private RecallHarness indexed(VectorDistribution data, Distance metric, int points) {
    var params = new VectorParams(DIMENSION, metric, null, null, null, null, null, false);
    var rig = new RecallHarness(folder, data, params, points);
    rig.fill();
    rig.index(null);
    return rig;
  }

  private RecallHarness indexed() {
    return indexed(VectorDistribution.ORDINARY, Distance.COSINE, POINTS);
  }

  private static GraphIndex graph(RecallHarness rig) {
    return Objects.requireNonNull(rig.segment().segment().vectors(0).graph());
  }

  private static ShardVectorSearchRequest request(Filter filter, SearchParams params, int limit) {
    return new ShardVectorSearchRequest("", QUERY, filter, params, null, limit);
  }

  private static SegmentSearchStrategy planned(RecallHarness rig) {
    var field = rig.engine().engine().view().schema().require("");
    var query = NearestQuery.of(field, request(Filter.ALL, PARAMS, 10), EngineHarness.LATE);
    return SearchPlan.of(List.of(rig.segment()), query).getFirst();
  }

  private static List<ScoredPoint> search(RecallHarness rig, ShardVectorSearchRequest request) {
    return rig.engine().searching(request).join();
  }

  private static long vectorsRead(RecallHarness rig, ShardVectorSearchRequest request) {
    long before = rig.engine().engine().searchedBytes();
    assertThat(search(rig, request)).hasSize(request.limit());
    return (rig.engine().engine().searchedBytes() - before) / VectorRows.plainBytes(DIMENSION);
  }

  @ParameterizedTest
  @CsvSource({"ORDINARY, COSINE", "SHIFTED, EUCLID"})
  void findsTheNearestAtEachLevel(VectorDistribution data, Distance metric) {
    try (var rig = indexed(data, metric, POINTS)) {
      assertRecall(rig, 0.95);
    }
  }

  private static void assertRecall(RecallHarness rig, double least) {
    for (var level : LEVELS) {
      rig.engine().limitPageCache(level);
      assertThat(planned(rig)).isInstanceOf(ColdSearch.class);
      assertThat(rig.recall(PARAMS, 1)).as("%s", level).isGreaterThan(least);
      assertThat(rig.recall(PARAMS, 3)).as("%s, a third", level).isGreaterThan(least);
      assertThat(rig.recall(PARAMS, 100)).as("%s, a hundredth", level).isGreaterThan(least);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "ORDINARY, COSINE",
    "CLUSTERED, EUCLID",
    "SKEWED, EUCLID",
    "DUPLICATES, COSINE",
    "UNEQUAL_LENGTHS, DOT",
    "OUTLIERS, EUCLID"
  })
  void findsTheNearestInLargerSegmentsOfEachKind(VectorDistribution data, Distance metric) {
    try (var rig = indexed(data, metric, 25_000)) {
      assertRecall(rig, 0.93);
    }
  }

  @Test
  @Tag("long")
  void followsLinksIfTheCodesCannotRankACluster() {
    try (var rig = indexed(VectorDistribution.CLUSTERED, Distance.EUCLID, 3 * POINTS)) {
      rig.engine().limitPageCache(CacheLevel.CODES);

      assertThat(rig.recall(new SearchParams(40L, false, false, null, null, null), 1))
          .isGreaterThan(0.95);
    }
  }

  @Test
  @Tag("long")
  void scansBeyondTheNearCopiesOfOneVector() {
    var params = VectorParams.of(64, Distance.COSINE);
    try (var rig = new RecallHarness(folder, VectorDistribution.NEAR_DUPLICATES, params, 7_000)) {
      rig.fill();
      rig.index(null);
      rig.engine().limitPageCache(CacheLevel.CODES);

      assertThat(rig.recall(PARAMS, 1)).isGreaterThan(0.97);
    }
  }

  @Test
  void readsFewerVectorsTheMoreIsCached() {
    try (var rig = indexed()) {
      var request = request(Filter.ALL, PARAMS, 10);
      rig.engine().limitPageCache(CacheLevel.CODES);
      long byOneBit = vectorsRead(rig, request);
      rig.engine().limitPageCache(CacheLevel.RANKING);
      long byFourBits = vectorsRead(rig, request);

      assertThat(byOneBit).isBetween(byFourBits + 1, 2L * EF);
      assertThat(byFourBits).isBetween(10L, 40L);
    }
  }

  @Test
  void leavesOutDeletedPointsAndThoseBelowTheThreshold() {
    try (var rig = indexed()) {
      rig.engine().limitPageCache(CacheLevel.CODES);
      var hits = search(rig, request(Filter.ALL, PARAMS, 10));

      rig.engine().apply(new UpdateOperation.DeletePoints(List.of(hits.getFirst().id())));

      float threshold = hits.get(4).score();
      assertThat(
              search(
                  rig, new ShardVectorSearchRequest("", QUERY, Filter.ALL, PARAMS, threshold, 10)))
          .isEqualTo(hits.subList(1, 4));
    }
  }

  @ParameterizedTest
  @EnumSource(ColdGraph.Guide.class)
  void eachGuideLeadsToTheNearestRow(ColdGraph.Guide guide) {
    try (var rig = indexed()) {
      if (guide == ColdGraph.Guide.QUANTIZED) {
        rig.index(new QuantizationConfig.Binary(null, null, null, null));
      }
      var nearest = search(rig, request(Filter.ALL, EXACT, 1)).getFirst();
      var field = rig.engine().engine().view().schema().require("");
      var query = NearestQuery.of(field, request(Filter.ALL, PARAMS, 1), EngineHarness.LATE);
      var errors = new ArrayList<Float>();

      boolean isComplete =
          graph(rig)
              .cold()
              .search(
                  guide,
                  query.dense(),
                  EF,
                  GraphSearchFilter.ALL,
                  10,
                  (row, estimate, error) -> {
                    if (rig.segment().id(row).equals(nearest.id())) {
                      errors.add(Math.abs(estimate - nearest.score()) / error);
                      assertThat(error).isBetween(0.001f, 0.1f);
                    }
                  });

      assertThat(isComplete).isTrue();
      assertThat(errors).singleElement().matches(deviations -> deviations < 3);
    }
  }

  @Test
  void noticesThatTheKernelHasEvictedTheGraph() {
    try (var rig = indexed()) {
      // Otherwise the first search would load so small a graph, in order to verify it.
      rig.segment().segment().vectors(0).verifier().verifyIndex(EngineHarness.LATE);
      Eviction.evict(graph(rig).file().whole());

      assertThat(planned(rig)).isInstanceOf(ColdSearch.class);
      rig.segment().segment().cache().countSearch();
      rig.engine().limitPageCache(1L << 30);
      assertThat(planned(rig)).isNotInstanceOf(ColdSearch.class);
    }
  }

  @Test
  void returnsToOrdinarySearchesOnceTheFilesFit() {
    try (var rig = indexed()) {
      rig.engine().limitPageCache(CacheLevel.CODES);
      assertThat(planned(rig)).isInstanceOf(ColdSearch.class);

      rig.engine().limitPageCache(1L << 30);
      assertThat(planned(rig)).isNotInstanceOf(ColdSearch.class);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "0, 2, 1000", // every other point: only candidates are tested
    "0, 1, 100",
    "3000, 1, 20000", // the far half, which the candidates miss
    "0, 500, 20000"
  })
  void findsTheMatchesOfAFilterWithoutAnIndex(int firstRank, int step, int maxTests) {
    int points = 3 * POINTS;
    try (var rig = indexed(VectorDistribution.ORDINARY, Distance.COSINE, points)) {
      var order = search(rig, request(Filter.ALL, EXACT, points));
      var marked =
          IntStream.iterate(firstRank, rank -> rank < points, rank -> rank + step)
              .mapToObj(rank -> order.get(rank).id())
              .toList();
      var mark = Payloads.encode(Map.of("mark", "yes"));
      rig.engine().apply(new UpdateOperation.SetPayload(marked, mark, null));
      var filter = Filter.mustNot(new Condition.IsEmpty(JsonPath.of("mark")));
      long before = payloadBytesRead(rig);
      rig.engine()
          .engine()
          .view()
          .retrieve(
              marked.subList(0, 1), PayloadSelector.ALL, VectorSelector.NONE, EngineHarness.LATE);
      long payloadBytes = payloadBytesRead(rig) - before;

      for (var level : LEVELS) {
        rig.engine().limitPageCache(level);
        before = payloadBytesRead(rig);
        var hits =
            search(rig, request(filter, new SearchParams(20L, false, false, null, null, null), 10));

        assertThat(hits).hasSize(10).allMatch(hit -> marked.contains(hit.id()));
        if (firstRank == 0) {
          assertThat(hits).extracting(ScoredPoint::id).containsAll(marked.subList(0, 5));
        }
        assertThat((payloadBytesRead(rig) - before) / payloadBytes).isLessThan(maxTests);
      }
    }
  }

  private static long payloadBytesRead(RecallHarness rig) {
    return rig.engine().engine().stats().usage().of(Counter.PAYLOAD_IO_READ);
  }
}
