package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.Bits;
import io.sampo.storage.schema.QuantizationConfig.Compression;
import io.sampo.storage.schema.VectorParams;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests recall on difficult distributions, for every metric, quantization width and search
 * strategy.
 */
class RecallGateTest {
  private static final int POINTS = 1_200;
  private static final int EF = 32;
  private static final int DEFAULT_EF = 64;
  private static final int DRIFT_QUERIES = 200;
  private static final double MAX_DRIFT_LOSS = 0.01;
  private static final double MIN_RECALL = 0.95;
  private static final double MIN_QUANTIZED_RECALL = 0.9;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  /**
   * A quantization setting; all are stored in 8, 4, 2 or 1 bits.
   *
   * @param oversampling the oversampling needed on ordinary data; {@code null} for no rescoring
   */
  private record Quantization(QuantizationConfig config, @Nullable Double oversampling) {
    SearchParams params() {
      var rescoring = new SearchParams.Quantization(false, oversampling != null, oversampling);
      return new SearchParams((long) EF, false, false, rescoring, null, null);
    }
  }

  private static final List<Quantization> QUANTIZATIONS =
      List.of(
          new Quantization(new QuantizationConfig.Scalar(null, null, null), null),
          new Quantization(new QuantizationConfig.Product(Compression.X8, null, null), 3.0),
          new Quantization(new QuantizationConfig.Turbo(Bits.BITS2, null, null), 6.0),
          new Quantization(new QuantizationConfig.Binary(null, null, null, null), 12.0));

  @TempDir Path folder;

  private final List<String> failures = new ArrayList<>();

  private void require(String method, double recall, double least) {
    if (recall < least) {
      failures.add("%s: %.3f, below %.2f".formatted(method, recall, least));
    }
  }

  @AfterEach
  void allWaysHadEnoughRecall() {
    assertThat(failures).isEmpty();
  }

  static Stream<Arguments> distributionsAndMetrics() {
    return Stream.of(
            VectorDistribution.SHIFTED,
            VectorDistribution.TINY,
            VectorDistribution.CLUSTERED,
            VectorDistribution.SKEWED,
            VectorDistribution.DUPLICATES,
            VectorDistribution.ZEROS,
            VectorDistribution.UNEQUAL_LENGTHS)
        .flatMap(data -> Stream.of(Distance.values()).map(metric -> Arguments.of(data, metric)));
  }

  @ParameterizedTest
  @CsvSource({
    "SHIFTED, EUCLID",
    "TINY, DOT",
    "CLUSTERED, COSINE",
    "SKEWED, MANHATTAN",
    "DUPLICATES, COSINE",
    "ZEROS, COSINE",
    "UNEQUAL_LENGTHS, DOT",
    "HUGE, EUCLID",
    "SHIFTED_WITH_ZEROS, EUCLID",
    "OUTLIERS, EUCLID"
  })
  void denseVectorsAreFound(VectorDistribution data, Distance metric) {
    try (var rig = new RecallHarness(folder, data, VectorParams.of(64, metric), POINTS)) {
      checkWithoutQuantization(rig);
      // Manhattan distance is never quantized, so one setting suffices to show that it is harmless.
      for (var kind : metric == Distance.MANHATTAN ? QUANTIZATIONS.subList(0, 1) : QUANTIZATIONS) {
        rig.index(kind.config());
        var name = kind.config().getClass().getSimpleName();
        require(name, rig.recall(kind.params(), 1), MIN_QUANTIZED_RECALL);
        require(name + " filtered", rig.recall(kind.params(), 4), MIN_QUANTIZED_RECALL);
      }
    }
  }

  @ParameterizedTest
  @Tag("long")
  @MethodSource("distributionsAndMetrics")
  @CsvSource("OUTLIERS, DOT")
  void denseVectorsAreFoundWithEveryMetric(VectorDistribution data, Distance metric) {
    denseVectorsAreFound(data, metric);
  }

  /**
   * Graphs have no quantized codes below 64 dimensions. From 192 dimensions these also prune exact
   * scans.
   */
  @ParameterizedTest
  @CsvSource({
    "SHIFTED, EUCLID, 2",
    "SHIFTED, MANHATTAN, 2",
    "CLUSTERED, EUCLID, 3",
    "SHIFTED, EUCLID, 192",
    "UNEQUAL_LENGTHS, DOT, 192"
  })
  void otherDimensionsAreFound(VectorDistribution data, Distance metric, int dimension) {
    try (var rig = new RecallHarness(folder, data, VectorParams.of(dimension, metric), POINTS)) {
      checkWithoutQuantization(rig);
    }
  }

  @ParameterizedTest
  @CsvSource({"SHIFTED, EUCLID", "SHIFTED, DOT", "DUPLICATES, COSINE"})
  void aGraphThatInheritsLinksFindsAsMuch(VectorDistribution data, Distance metric) {
    try (var rig = new RecallHarness(folder, data, VectorParams.of(64, metric), POINTS)) {
      rig.fill(0, POINTS * 5 / 8);
      rig.index(null);
      rig.fill(POINTS * 5 / 8, POINTS);
      rig.index(null);
      require("graph", rig.graphRecall(EF, 1), MIN_RECALL);
    }
  }

  /**
   * The second batch of points is large enough to be inserted in bulk, on top of inherited links.
   */
  @ParameterizedTest
  @CsvSource("SHIFTED, EUCLID, 64")
  void bulkInsertedVectorsAreFound(VectorDistribution data, Distance metric, int dimension) {
    int points = 9_000;
    try (var rig = new RecallHarness(folder, data, VectorParams.of(dimension, metric), points)) {
      rig.fill(0, 600);
      rig.index(null);
      rig.fill(600, points);
      rig.index(null);
      require("graph", rig.graphRecall(3 * EF, 1), MIN_RECALL);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({
    "CLUSTERED, COSINE, 64",
    "SKEWED, EUCLID, 70",
    "OUTLIERS, EUCLID, 64",
    "SHIFTED, EUCLID, 2"
  })
  void bulkInsertedVectorsAreFoundInMoreDistributions(
      VectorDistribution data, Distance metric, int dimension) {
    bulkInsertedVectorsAreFound(data, metric, dimension);
  }

  /**
   * The late points arrive in equal steps. Small steps join the graph by a consolidation, and large
   * ones by an ordinary merge. A vacuum follows.
   */
  @ParameterizedTest
  @CsvSource({"NEW_TOPIC, COSINE, 3000, 60, 1", "LATE_TENANTS, EUCLID, 2000, 300, 5"})
  void latePointsAreFoundAsInAFreshGraph(
      Drift drift, Distance metric, int early, int late, int steps) {
    var params = VectorParams.of(64, metric);
    var values = drift.draw(params.size(), early, late, DRIFT_QUERIES);
    try (var grown = new RecallHarness(folder.resolve("grown"), params, values, early + late)) {
      grown.fill(0, early);
      grown.index(null);
      long rebuilds = 0;
      for (int step = 0; step < steps; step++) {
        grown.fill(early + step * late / steps, early + (step + 1) * late / steps);
        grown.consolidate();
        rebuilds += grown.engine().engine().info().indexCheck().rebuilt();
      }
      assertThat(rebuilds)
          .as("rebuilds, which would hide a poor merge")
          .isLessThanOrEqualTo(steps / 10);
      for (boolean isVacuumed : List.of(false, true)) {
        try (var fresh =
            new RecallHarness(folder.resolve("fresh" + isVacuumed), params, values, early + late)) {
          fresh.fill();
          if (isVacuumed) {
            List.of(grown, fresh).forEach(rig -> rig.delete(3, 0));
          }
          List.of(grown, fresh).forEach(rig -> rig.index(null));
          double least = fresh.graphRecall(DEFAULT_EF, 1) - MAX_DRIFT_LOSS;
          require(isVacuumed ? "vacuumed" : "merged", grown.graphRecall(DEFAULT_EF, 1), least);
        }
      }
    }
  }

  static Stream<Arguments> driftsAndMetrics() {
    return Stream.of(Distance.values())
        .flatMap(metric ->
            Stream.of(
                Arguments.of(Drift.NEW_TOPIC, metric, 20_000, 400, 1),
                Arguments.of(Drift.NEW_TOPIC, metric, 9_000, 9_000, 1),
                Arguments.of(Drift.LATE_TENANTS, metric, 10_000, 1_000, 10),
                Arguments.of(Drift.SORTED, metric, 4_000, 6_000, 10)));
  }

  @ParameterizedTest
  @Tag("long")
  @MethodSource("driftsAndMetrics")
  void latePointsAreFoundWithEveryDriftAndMetric(
      Drift drift, Distance metric, int early, int late, int steps) {
    latePointsAreFoundAsInAFreshGraph(drift, metric, early, late, steps);
  }

  private void checkWithoutQuantization(RecallHarness rig) {
    checkWithoutQuantization(rig, EF, MIN_RECALL);
  }

  private void checkWithoutQuantization(RecallHarness rig, int ef, double minGraphRecall) {
    rig.fill();
    require("unindexed", rig.recall(SearchParams.DEFAULT, 1), 1);
    rig.index(null);
    rig.engine().flush();
    rig.engine().reopen();
    require("exact", rig.recall(EXACT, 1), 1);
    require("planned", rig.recall(SearchParams.DEFAULT, 1), MIN_RECALL);
    require("filtered", rig.recall(SearchParams.DEFAULT, 10), MIN_RECALL);
    require("graph", rig.graphRecall(ef, 1), minGraphRecall);
    require("graph filtered", rig.graphRecall(ef, 2), minGraphRecall);
  }

  @ParameterizedTest
  @CsvSource({"SHIFTED, EUCLID", "UNEQUAL_LENGTHS, DOT"})
  void multivectorsAreFound(VectorDistribution data, Distance metric) {
    var params = new VectorParams(64, metric, null, null, null, null, null, true);
    try (var rig = new RecallHarness(folder, data, params, POINTS)) {
      // Links built from mean vectors lead less directly to the best points, even on ordinary data.
      checkWithoutQuantization(rig, 3 * EF, MIN_QUANTIZED_RECALL);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"ORDINARY, COSINE", "ZEROS, MANHATTAN"})
  void multivectorsAreFoundInMoreDistributions(VectorDistribution data, Distance metric) {
    multivectorsAreFound(data, metric);
  }
}
