package io.sampo.storage.search;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.SegmentedShardTest;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code indexed_only} searches, which skip unindexed vectors, and the count of skipped
 * vectors.
 */
class IndexedOnlyTest {
  /** Number of 64-byte vectors in 10 KB, the minimum threshold. */
  private static final int FEW = 160;

  @TempDir Path folder;

  private static CollectionConfig config() {
    var soon = new OptimizersConfig(null, null, null, null, null, 1L, null, null, null);
    var plain =
        EngineHarness.config(VectorsConfig.unnamed(VectorParams.of(16, Distance.DOT)), soon);
    return new CollectionConfig(
        plain.params(),
        new HnswConfig(null, null, 10L, null, null, null, null, null, null, null)
            .over(HnswConfig.DEFAULTS),
        soon,
        plain.wal(),
        null,
        null,
        null,
        null);
  }

  private static void add(EngineHarness rig, int from, int to) {
    var points = new ArrayList<Point>();
    for (int id = from; id < to; id++) {
      var vector = new float[16];
      vector[id % 16] = id;
      points.add(point(id, vector));
    }
    rig.apply(new UpdateOperation.Upsert(points));
  }

  private static int found(EngineHarness rig, Filter filter) {
    var indexedOnly = new SearchParams(null, false, true, null, null, null);
    var query = new VectorValue.Dense(new float[16]);
    return rig.searching(new ShardVectorSearchRequest("", query, filter, indexedOnly, null, 1000))
        .join()
        .size();
  }

  private static Map<String, Long> leftOut(EngineHarness rig) {
    return rig.engine().stats().leftOutByName();
  }

  @Test
  void manyVectorsWithoutAGraphAreLeftOutAndCounted() {
    try (var rig = new EngineHarness(folder, config())) {
      add(rig, 0, FEW);
      assertThat(found(rig, Filter.ALL)).isEqualTo(FEW);
      assertThat(leftOut(rig)).isEqualTo(Map.of("", 0L));

      add(rig, FEW, FEW + 40);
      assertThat(found(rig, Filter.ALL)).isZero();
      assertThat(leftOut(rig)).isEqualTo(Map.of("", FEW + 40L));
      var two = new Condition.HasId(new HashSet<>(SegmentedShardTest.ids(1, 2)));
      assertThat(found(rig, Filter.must(two))).as("little may match").isEqualTo(2);

      rig.runBackground();
      assertThat(found(rig, Filter.ALL)).isEqualTo(FEW + 40);
      assertThat(leftOut(rig)).isEqualTo(Map.of("", 0L));
    }
  }
}
