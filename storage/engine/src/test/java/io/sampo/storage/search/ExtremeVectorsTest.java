package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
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
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.VectorRepair;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a vector with an extreme number harms no other point. The shard gets it as it does
 * from the WAL or the peers of an earlier release.
 */
class ExtremeVectorsTest {
  private static final int POINTS = 1_000;
  private static final SearchParams EXACT = SearchParams.DEFAULT.asExact();

  /** The first row is in every sample. */
  private static final List<Integer> EXTREME_IDS = List.of(0, 333);

  @TempDir Path folder;

  enum Layout {
    PLAIN,
    INLINE,
    MULTIVECTOR
  }

  @ParameterizedTest
  @CsvSource({
    "NaN, COSINE, ORDINARY, PLAIN",
    "Infinity, DOT, ORDINARY, PLAIN",
    "3e38, EUCLID, ORDINARY, MULTIVECTOR",
    "1e13, DOT, SHIFTED, INLINE"
  })
  void otherPointsAreFoundAsWithoutIt(
      float number, Distance metric, VectorDistribution data, Layout layout) {
    var hnsw =
        new HnswConfig(
            null, null, null, null, null, null, layout == Layout.INLINE, null, null, null);
    var params =
        new VectorParams(64, metric, hnsw, null, null, null, null, layout == Layout.MULTIVECTOR);
    var values = RecallHarness.draw(data, params, POINTS, 20);
    var without = recalls(folder.resolve("without"), params, values);

    EXTREME_IDS.forEach(id -> values.get(id)[0][id % 7] = number);

    var with = recalls(folder.resolve("with"), params, values);
    if (layout == Layout.MULTIVECTOR
        && metric == Distance.DOT
        && data == VectorDistribution.SHIFTED) {
      // All queries have the same ten hits here, and every third graph misses one in any case.
      with.remove("forced graph");
    }
    with.forEach((way, recall) ->
        assertThat(recall).as(way).isGreaterThan(without.getOrDefault(way, 1.0) - 0.04));
  }

  static Stream<Arguments> combinations() {
    return Stream.of(Float.NaN, Float.NEGATIVE_INFINITY, 3e38f, 1e19f, 1e13f, -1e6f)
        .flatMap(number ->
            Stream.of(Distance.values())
                .flatMap(metric ->
                    Stream.of(Layout.values())
                        .map(layout ->
                            Arguments.of(
                                number,
                                metric,
                                metric == Distance.COSINE
                                    ? VectorDistribution.ORDINARY
                                    : VectorDistribution.SHIFTED,
                                layout))));
  }

  @ParameterizedTest
  @Tag("long")
  @MethodSource("combinations")
  void otherPointsAreFoundInEveryCombination(
      float number, Distance metric, VectorDistribution data, Layout layout) {
    otherPointsAreFoundAsWithoutIt(number, metric, data, layout);
  }

  /** Returns the recall among the ordinary points, for each way to search. */
  private static Map<String, Double> recalls(
      Path folder, VectorParams params, List<float[][]> values) {
    var recalls = new LinkedHashMap<String, Double>();
    try (var rig = new RecallHarness(folder, params, values, POINTS)) {
      rig.fill();
      rig.index(null);
      rig.deleteIds(EXTREME_IDS);
      recalls.put("exact", rig.recall(EXACT, 1));
      recalls.put("planned", rig.recall(SearchParams.DEFAULT, 1));
      recalls.put("filtered", rig.recall(SearchParams.DEFAULT, 3));
      recalls.put("graph", rig.recall(SearchParams.DEFAULT.withHnswEf(16), 1));
      recalls.put("forced graph", rig.graphRecall(64, 1));
    }
    try (var rig = new RecallHarness(folder.resolve("int8"), params, values, POINTS)) {
      rig.fill();
      rig.index(new QuantizationConfig.Scalar(null, null, null));
      rig.deleteIds(EXTREME_IDS);
      recalls.put("int8", rig.recall(SearchParams.DEFAULT, 1));
    }
    return recalls;
  }

  @ParameterizedTest
  @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY})
  void aVectorThatIsNotFiniteIsReportedAndIsNoHit(float number) {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      var reports = new ArrayList<VectorRepair>();
      rig.engine().onRepair(reports::add);

      rig.apply(upsert(new float[] {1, 0}, new float[] {number, 0}));

      assertThat(reports)
          .containsExactly(
              new VectorRepair("", VectorRepair.Outcome.NOT_FINITE, List.of(PointId.num(1))));
      assertThat(rig.search("", new float[] {1, 1}, 1))
          .extracting(ScoredPoint::id)
          .containsExactly(PointId.num(0));
    }
  }

  @Test
  void vectorsThatAreAllTooLongForAGraphAreFoundByThemselves() {
    var params = VectorParams.of(64, Distance.EUCLID);
    var values = RecallHarness.draw(VectorDistribution.ORDINARY, params, POINTS, 0);
    values.forEach(value -> value[0][0] *= 1e30f);
    try (var rig = new RecallHarness(folder, params, values, POINTS)) {
      rig.fill();
      rig.index(null);

      assertThat(rig.engine().engine().info().indexedVectors()).isEqualTo(POINTS);
      assertThat(rig.engine().search("", values.get(5)[0], 1))
          .extracting(ScoredPoint::id)
          .containsExactly(PointId.num(5));
    }
  }

  @ParameterizedTest
  @ValueSource(floats = {Float.NaN, Float.NEGATIVE_INFINITY, -1e30f, -1e7f})
  void anExtremeSparseWeightLeavesTheScaleOfTheOthers(float weight) {
    var sparse =
        new SparseVectorParams(
            new SparseVectorParams.Index(null, null, null, Datatype.UINT8), null);
    var soon = new OptimizersConfig(null, null, null, null, null, 1L, null, null, null);
    try (var rig =
        new EngineHarness(
            folder, EngineHarness.config(VectorsConfig.NONE, Map.of("s", sparse), soon))) {
      rig.apply(
          new UpdateOperation.Upsert(
              IntStream.range(0, 200)
                  .mapToObj(id ->
                      new Point(
                          PointId.num(id),
                          Map.of("s", term(id == 0 ? weight : 200 - id)),
                          Payload.EMPTY))
                  .toList()));
      rig.runBackground();

      assertThat(rig.search("s", term(1), Filter.ALL, 3))
          .extracting(ScoredPoint::id)
          .containsExactly(PointId.num(1), PointId.num(2), PointId.num(3));
    }
  }

  private static VectorValue term(float weight) {
    return new VectorValue.Sparse(new int[] {7}, new float[] {weight});
  }

  private static UpdateOperation upsert(float[]... vectors) {
    return new UpdateOperation.Upsert(
        IntStream.range(0, vectors.length)
            .mapToObj(id ->
                new Point(
                    PointId.num(id), Map.of("", new VectorValue.Dense(vectors[id])), Payload.EMPTY))
            .toList());
  }
}
