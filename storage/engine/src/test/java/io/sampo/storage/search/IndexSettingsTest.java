package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the effects of the rescoring strategy and of the graph's build settings. */
class IndexSettingsTest {
  private static final int CANDIDATES = 60;

  @TempDir Path folder;
  private final Random random = new Random(5);

  private static CollectionConfig config(
      int dimensions, long segmentKb, HnswConfig hnsw, @Nullable RescoringStrategy rescoring) {
    var plain =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(dimensions, Distance.COSINE)),
            new OptimizersConfig(null, null, null, segmentKb, null, 10L, null, null, null));
    return new CollectionConfig(
        plain.params(),
        hnsw.over(plain.hnsw()),
        plain.optimizers(),
        plain.wal(),
        new QuantizationConfig.Scalar(null, null, null),
        null,
        null,
        rescoring);
  }

  private VectorValue vector(int dimensions) {
    var values = new float[dimensions];
    for (int i = 0; i < dimensions; i++) {
      values[i] = (float) random.nextGaussian();
    }
    return new VectorValue.Dense(values);
  }

  private void insert(EngineHarness shard, int first, int count, int dimensions) {
    shard.apply(
        new UpdateOperation.Upsert(
            IntStream.range(first, first + count)
                .mapToObj(
                    id -> new Point(PointId.num(id), Map.of("", vector(dimensions)), Payload.EMPTY))
                .toList()));
    shard.runBackground();
  }

  private static List<GraphIndex> graphs(EngineHarness shard) {
    return shard.engine().view().seen().stream()
        .flatMap(view -> Stream.ofNullable(view.segment().vectors(0).graph()))
        .toList();
  }

  private static long comparedBytes(EngineHarness shard) {
    return shard.engine().stats().usage().of(Counter.CPU);
  }

  @Test
  void rescoringByShardReadsTheOriginalsOfOneSetOfCandidates() {
    try (var shard =
        new EngineHarness(folder, config(64, 80, HnswConfig.UNSET, RescoringStrategy.BY_SEGMENT))) {
      for (int first = 0; first < 900; first += 300) {
        insert(shard, first, 300, 64);
      }
      var params =
          new SearchParams(
              null, false, false, new SearchParams.Quantization(false, true, 5.0), null, null);
      var search = new ShardVectorSearchRequest("", vector(64), Filter.ALL, params, null, 10);
      var bySegment = shard.searching(search).join();
      long bytesBySegment = comparedBytes(shard);

      shard.engine().configure(config(64, 80, HnswConfig.UNSET, RescoringStrategy.BY_SHARD));
      var byShard = shard.searching(search).join();
      long bytesByShard = comparedBytes(shard) - bytesBySegment;

      assertThat(graphs(shard)).hasSize(3);
      assertThat(byShard).hasSize(10).isEqualTo(bySegment);
      assertThat(bytesBySegment - bytesByShard).isEqualTo(2 * CANDIDATES * 64 * Float.BYTES);
      assertThat(shard.searching(search.withLimit(Integer.MAX_VALUE)).join()).hasSize(900);
    }
  }

  private static CollectionConfig builtBy(HnswConfig.Algorithm algorithm) {
    return config(
        4,
        10_000,
        new HnswConfig(
            4L, null, null, null, null, null, null, null, algorithm, HnswConfig.Effort.LOW),
        null);
  }

  @Test
  void aChangeOfTheAlgorithmRebuildsTheGraph() {
    try (var shard = new EngineHarness(folder, builtBy(HnswConfig.Algorithm.AUTO))) {
      insert(shard, 0, 1_000, 4);

      shard.engine().configure(builtBy(HnswConfig.Algorithm.HNSW));
      shard.runBackground();

      var graph = graphs(shard).getFirst();
      assertThat(graph.settings().pointByPoint()).isTrue();
      assertThat(graph.settings().ef()).isEqualTo(64);
    }
  }

  /** An upgrade changes the default layout in the same way. */
  @Test
  void aChangeOfTheLayoutWaitsWhileIndexingIsOff() {
    var inline = new HnswConfig(null, null, null, null, null, null, true, null, null, null);
    var compact = config(64, 10_000, HnswConfig.UNSET, null);
    var off = new OptimizersConfig(null, null, null, null, null, 0L, null, null, null);
    try (var shard = new EngineHarness(folder, config(64, 10_000, inline, null))) {
      insert(shard, 0, 300, 64);

      shard.engine().configure(compact.withOptimizers(off));
      shard.runBackground();
      assertThat(graphs(shard)).extracting(graph -> graph.settings().coded()).containsExactly(true);

      shard.engine().configure(compact);
      shard.runBackground();
      assertThat(graphs(shard))
          .extracting(graph -> graph.settings().coded())
          .containsExactly(false);
    }
  }
}
