package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SegmentView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test begins with a graph of 128 points, and 120 points that are too few for another. */
class ConsolidationTest {
  private static final int DIMENSION = 64;
  private static final long THRESHOLD_KILOBYTES = 32;

  /** Half of these searches do not pay for a consolidation, and all of them do. */
  private static final int SEARCHES = 3_200;

  @TempDir Path folder;
  private final Random random = new Random(1);
  private EngineHarness shard;
  private int points;

  @BeforeEach
  void load() {
    var config = config(THRESHOLD_KILOBYTES, null);
    shard = new EngineHarness(folder, config, LocalDisk.INSTANCE, EngineHarness.LARGE_SEGMENTS);
    insert(128);
    insert(120);
    assertThat(segmentSizes()).containsExactly(128, 120);
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private static CollectionConfig config(long kilobytes, @Nullable OptimizationThreads threads) {
    return config(kilobytes, threads, null);
  }

  private static CollectionConfig config(
      long kilobytes,
      @Nullable OptimizationThreads threads,
      @Nullable QuantizationConfig quantization) {
    var params =
        new VectorParams(
            DIMENSION,
            Distance.COSINE,
            EngineHarness.CHEAP_GRAPH,
            quantization,
            null,
            null,
            null,
            false);
    return EngineHarness.config(
        VectorsConfig.unnamed(params),
        new OptimizersConfig(null, null, null, null, null, kilobytes, null, threads, null));
  }

  private float[] vector() {
    var vector = new float[DIMENSION];
    for (int i = 0; i < DIMENSION; i++) {
      vector[i] = (float) random.nextGaussian();
    }
    return vector;
  }

  private void insert(int count) {
    var batch = new ArrayList<Point>();
    for (int i = 0; i < count; i++) {
      var vectors = Map.<String, VectorValue>of("", new VectorValue.Dense(vector()));
      batch.add(new Point(PointId.num(points++), vectors, Payloads.encode(Map.of())));
    }
    shard.apply(new UpdateOperation.Upsert(batch));
    shard.runBackground();
  }

  /** Searches, and then lets the replica's timer look for due work. */
  private void search(int times) {
    var query = vector();
    for (int i = 0; i < times; i++) {
      var _ = shard.search("", query, 1);
    }
    shard.engine().retryIndexes();
    shard.runBackground();
  }

  private List<Integer> segmentSizes() {
    return shard.engine().view().segments().stream()
        .map(SegmentView::live)
        .filter(live -> live > 0)
        .toList();
  }

  private void assertUnmergedAndAtRest() {
    assertThat(segmentSizes()).containsExactly(128, 120);
    assertThat(shard.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
    shard.flush();
    shard.runBackground();
    assertThat(shard.engine().isIdle()).isTrue();
  }

  @Test
  void aBusyShardGetsOneGraphWithAllItsPoints() {
    var before = shard.all();
    search(SEARCHES / 2);
    assertUnmergedAndAtRest();

    search(SEARCHES / 2);

    assertThat(segmentSizes()).containsExactly(248);
    assertThat(shard.engine().info().indexedVectors()).isEqualTo(248);
    assertThat(shard.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
    shard.flush();
    shard.reopen();
    assertThat(shard.all()).isEqualTo(before);
  }

  @Test
  void aWriteStartsTheCountAgain() {
    search(SEARCHES / 2);
    shard.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(0))));
    search(SEARCHES / 2);
    assertThat(segmentSizes()).containsExactly(127, 120);

    search(SEARCHES / 2);

    assertThat(shard.engine().info().indexedVectors()).isEqualTo(247);
  }

  @Test
  void aShortDiskPostponesItWithoutAnError() {
    shard.limitInlineCopies(1_000);
    search(SEARCHES);
    assertUnmergedAndAtRest();

    shard.limitInlineCopies(Long.MAX_VALUE);
    search(SEARCHES);

    assertThat(segmentSizes()).containsExactly(248);
  }

  @Test
  void aShardThatDoesNotFitThePageCacheStaysAsItIs() {
    search(1);
    shard.limitPageCache(CacheLevel.NONE);

    search(SEARCHES);

    assertUnmergedAndAtRest();
  }

  @Test
  void searchesDoNotLowerTheRecallOfAShardWithBinaryQuantization() {
    var binary = new QuantizationConfig.Binary(null, null, null, null);
    shard.engine().configure(config(THRESHOLD_KILOBYTES, null, binary));
    shard.runBackground();
    var query = vector();
    var before = shard.search("", query, 10);

    search(SEARCHES);

    assertThat(shard.engine().info().indexedVectors()).isEqualTo(128);
    assertThat(shard.search("", query, 10)).isEqualTo(before);
  }

  /** Under a raised threshold, the merged segment would get no graph. */
  @ParameterizedTest
  @CsvSource({"0, 1", "1000, 1", "32, 0"})
  void theOptimizersSettingsCanPreventIt(long thresholdKilobytes, long threads) {
    shard.engine().configure(config(thresholdKilobytes, new OptimizationThreads.Fixed(threads)));

    search(SEARCHES);

    assertUnmergedAndAtRest();
  }
}
