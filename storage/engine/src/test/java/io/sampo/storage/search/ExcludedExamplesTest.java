package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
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
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests searches for the average of two distant examples, as a recommendation makes them. */
@Tag("long")
class ExcludedExamplesTest {
  private static final int DIMENSION = 64;
  private static final int CLUSTERS = 1_500;
  private static final int POINTS = 12 * CLUSTERS;
  private static final int QUERIES = 100;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsTheNeighborsOfBothExamples(boolean isInline) {
    var random = new Random(1);
    var vectors = new float[POINTS][DIMENSION];
    for (int id = 0; id < POINTS; id++) {
      for (int i = 0; i < DIMENSION; i++) {
        float noise = (float) random.nextGaussian();
        vectors[id][i] = id < CLUSTERS ? noise : vectors[id % CLUSTERS][i] + 0.4f * noise;
      }
    }
    try (var rig =
        new EngineHarness(
            folder, config(isInline), LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS)) {
      rig.apply(
          new UpdateOperation.Upsert(
              IntStream.range(0, POINTS).mapToObj(id -> point(id, vectors[id])).toList()));
      rig.runBackground();

      int found = 0;
      for (int query = 0; query < QUERIES; query++) {
        int first = query;
        int second = CLUSTERS - 1 - query;
        var sum = vectors[first].clone();
        IntStream.range(0, DIMENSION).forEach(i -> sum[i] += vectors[second][i]);
        var filter =
            Filter.mustNot(new Condition.HasId(Set.of(PointId.num(first), PointId.num(second))));
        var hits = search(rig, sum, filter.and(Filter.ALL), false);
        hits.retainAll(search(rig, sum, filter, true));
        found += hits.size();
      }
      assertThat(found / (10.0 * QUERIES)).isGreaterThan(0.93);
    }
  }

  private static Set<PointId> search(
      EngineHarness rig, float[] vector, Filter filter, boolean isExact) {
    var params = new SearchParams(16L, isExact, false, null, null, null);
    var request =
        new ShardVectorSearchRequest("", new VectorValue.Dense(vector), filter, params, null, 10);
    return new HashSet<>(rig.searching(request).join().stream().map(ScoredPoint::id).toList());
  }

  private static Point point(int id, float[] vector) {
    return new Point(PointId.num(id), Map.of("", new VectorValue.Dense(vector)), Payload.EMPTY);
  }

  private static CollectionConfig config(boolean isInline) {
    var optimizers = new OptimizersConfig(null, null, 1L, null, null, 1_000L, null, null, null);
    var plain =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(DIMENSION, Distance.COSINE)), optimizers);
    var hnsw =
        new HnswConfig(8L, 32L, 10L, null, null, null, isInline, null, null, null)
            .over(plain.hnsw());
    return new CollectionConfig(
        plain.params(), hnsw, optimizers, plain.wal(), null, null, null, null);
  }
}
