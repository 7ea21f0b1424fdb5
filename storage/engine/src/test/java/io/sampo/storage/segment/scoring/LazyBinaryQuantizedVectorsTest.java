package io.sampo.storage.segment.scoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.BinaryQuantizedScan;
import io.sampo.storage.search.ExactDenseScan;
import io.sampo.storage.search.NearestQuery;
import io.sampo.storage.search.SearchPlan;
import io.sampo.storage.search.SegmentSearchStrategy;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LazyBinaryQuantizedVectorsTest {
  private static final int ROWS = 1000;
  private static final int POINTS = 3000;
  private static final int DIMENSIONS = 256;

  private static LazyBinaryQuantizedVectors codes() {
    return new LazyBinaryQuantizedVectors(
        4, Distance.DOT, row -> new float[] {row % 3, row % 5, row % 7, row % 11});
  }

  @Test
  void codesMadeInStepsAreThoseMadeAtOnce() {
    var stepped = codes();
    assertThat(stepped.catchUp(ROWS, 0, EngineHarness.LATE)).isFalse();
    assertThat(IntStream.range(0, ROWS).anyMatch(_ -> stepped.catchUp(ROWS, 0, EngineHarness.LATE)))
        .isTrue();
    assertThat(stepped.upTo(ROWS).memory().mismatch(codes().upTo(ROWS).memory())).isEqualTo(-1);
  }

  @Test
  void aSearchWithoutTimeForAllCodesScansTheRowsAndLeavesMoreToTheNext(@TempDir Path folder) {
    try (var rig = filled(folder)) {
      var hurried = new Deadline("test", Duration.ZERO, EngineHarness.LATE.atNanos());
      assertThat(planned(rig, hurried)).isInstanceOf(ExactDenseScan.class);
      assertThat(IntStream.range(0, 100).mapToObj(_ -> planned(rig, hurried)))
          .last()
          .isInstanceOf(BinaryQuantizedScan.class);
    }
  }

  @Test
  void quantizesOnlyAfterTheFirstSearches(@TempDir Path folder) {
    try (var rig = filled(folder)) {
      for (int i = 0; i < LazyBinaryQuantizedVectors.SEARCHES_BEFORE_QUANTIZING; i++) {
        assertThat(planned(rig, EngineHarness.LATE)).isInstanceOf(ExactDenseScan.class);
      }
      assertThat(planned(rig, EngineHarness.LATE)).isInstanceOf(BinaryQuantizedScan.class);
    }
  }

  @Test
  void aSegmentWithoutAGraphIsSearchedLastThoughItIsLarger(@TempDir Path folder) {
    try (var rig = filled(folder)) {
      assertThat(plans(rig, EngineHarness.LATE)).hasSize(2);
      assertThat(planned(rig, EngineHarness.LATE).size()).isEqualTo(POINTS);
    }
  }

  @Test
  void aShardWithoutGraphsIsSearchedExactly(@TempDir Path folder) {
    try (var rig =
        new EngineHarness(
            folder, EngineHarness.plain(DIMENSIONS, Distance.DOT), LocalDisk.INSTANCE, 1 << 24)) {
      put(rig, 0, POINTS);

      assertThat(planned(rig, EngineHarness.LATE)).isInstanceOf(ExactDenseScan.class);
    }
  }

  /** Creates a shard with a small indexed segment and a larger unindexed one. */
  private static EngineHarness filled(Path folder) {
    var soon = new OptimizersConfig(null, null, null, null, null, 10L, null, null, null);
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, Distance.DOT));
    var rig =
        new EngineHarness(folder, EngineHarness.config(vectors, soon), LocalDisk.INSTANCE, 1 << 24);
    put(rig, POINTS, POINTS + 50);
    rig.runBackground();
    rig.engine().configure(EngineHarness.config(vectors));
    put(rig, 0, POINTS);
    return rig;
  }

  private static void put(EngineHarness rig, int from, int to) {
    var random = new Random(from);
    var points =
        IntStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), Map.of("", vector(random)), Payload.EMPTY))
            .toList();
    rig.apply(new UpdateOperation.Upsert(points));
  }

  private static VectorValue vector(Random random) {
    var vector = new float[DIMENSIONS];
    IntStream.range(0, DIMENSIONS).forEach(i -> vector[i] = (float) random.nextGaussian());
    return new VectorValue.Dense(vector);
  }

  /** Returns the plan of the unindexed segment. */
  private static SegmentSearchStrategy planned(EngineHarness rig, Deadline deadline) {
    return plans(rig, deadline).getLast();
  }

  private static List<SegmentSearchStrategy> plans(EngineHarness rig, Deadline deadline) {
    var view = rig.engine().view();
    var search =
        new ShardVectorSearchRequest(
            "", vector(new Random(2)), Filter.ALL, SearchParams.DEFAULT, null, 10);
    var query = NearestQuery.of(view.schema().require(""), search, deadline);
    return SearchPlan.of(view.seen(), query);
  }
}
