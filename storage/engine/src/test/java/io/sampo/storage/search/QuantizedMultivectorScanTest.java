package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.MultivectorFieldStorage;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares multivector search over quantized codes with exact search. */
class QuantizedMultivectorScanTest {
  private static final int DIMENSIONS = 96;
  private static final int POINTS = 3_000;
  private static final int QUERIES = 50;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  private static final HnswConfig SCANS_ALWAYS =
      new HnswConfig(4L, 8L, 1_000_000L, null, null, null, null, null, null, null);

  @TempDir Path folder;

  private final Random random = new Random(4);

  /** Returns one to six vectors, each near one of thirty cluster centers. */
  private VectorValue multi() {
    var flat = new float[(1 + random.nextInt(6)) * DIMENSIONS];
    for (int from = 0; from < flat.length; from += DIMENSIONS) {
      var centre = new Random(random.nextInt(30));
      for (int i = from; i < from + DIMENSIONS; i++) {
        flat[i] = (float) (centre.nextGaussian() + 0.7 * random.nextGaussian());
      }
    }
    return new VectorValue.Multi(flat, DIMENSIONS);
  }

  private void put(EngineHarness rig, int from, int to) {
    var points = new ArrayList<Point>();
    for (int id = from; id < to; id++) {
      // Some points lack their vector.
      var vectors = id % 100 == 7 ? Map.<String, VectorValue>of() : Map.of("", multi());
      points.add(new Point(PointId.num(id), vectors, Payload.EMPTY));
    }
    rig.apply(new UpdateOperation.Upsert(points));
  }

  private static List<ScoredPoint> search(
      EngineHarness rig, VectorValue query, Filter filter, SearchParams params) {
    var search = new ShardVectorSearchRequest("", query, filter, params, null, 10);
    return rig.engine()
        .view()
        .read(
            new ShardReadRequest.Search(search, PayloadSelector.NONE, VectorSelector.NONE),
            EngineHarness.LATE)
        .toCompletableFuture()
        .join();
  }

  /** Returns the recall, and checks that each hit has its exact score. */
  private double recall(EngineHarness rig, Filter filter) {
    int hits = 0;
    for (int i = 0; i < QUERIES; i++) {
      var query = multi();
      var found = search(rig, query, filter, SearchParams.DEFAULT);
      assertThat(found).hasSize(10);
      hits += (int) search(rig, query, filter, EXACT).stream().filter(found::contains).count();
    }
    return hits / (10.0 * QUERIES);
  }

  private long compared(EngineHarness rig, SearchParams params) {
    long before = rig.engine().stats().usage().of(Counter.CPU);
    search(rig, multi(), Filter.ALL, params);
    return rig.engine().stats().usage().of(Counter.CPU) - before;
  }

  @ParameterizedTest
  @EnumSource(names = "COSINE")
  void findsNearlyAllOfTheBest(Distance distance) {
    var params = new VectorParams(DIMENSIONS, distance, SCANS_ALWAYS, null, null, null, null, true);
    var soon = new OptimizersConfig(null, null, 1L, null, null, 80L, null, null, null);
    var config = EngineHarness.config(VectorsConfig.unnamed(params), soon);
    try (var rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, 1 << 26)) {
      put(rig, 0, POINTS);
      assertThat(compared(rig, SearchParams.DEFAULT))
          .as("without a graph")
          .isEqualTo(compared(rig, EXACT));
      rig.runBackground();
      rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(3), PointId.num(9))));
      var third = LongStream.range(0, POINTS / 3).mapToObj(id -> PointId.num(3 * id));
      var filter = Filter.must(new Condition.HasId(third.collect(Collectors.toSet())));
      search(rig, multi(), filter, SearchParams.DEFAULT);
      var stored =
          (MultivectorFieldStorage) rig.engine().view().segments().getFirst().segment().vectors(0);
      assertThat(stored.codes().covers(stored.first(POINTS)))
          .as("all quantized by one filtered search")
          .isFalse();

      assertThat(recall(rig, Filter.ALL)).isGreaterThan(0.98);
      assertThat(recall(rig, filter)).isGreaterThan(0.98);
      if (distance != Distance.MANHATTAN) {
        assertThat(compared(rig, SearchParams.DEFAULT)).isLessThan(compared(rig, EXACT) / 2);
      }
    }
  }

  @ParameterizedTest
  @Tag("long")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COSINE")
  void findsNearlyAllOfTheBestWithMoreMetrics(Distance distance) {
    findsNearlyAllOfTheBest(distance);
  }
}
