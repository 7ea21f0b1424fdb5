package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.ShardMemoryUsageCollector;
import io.sampo.storage.io.LocalDisk;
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
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares searches of quantized multivectors with exact search. */
class MultivectorQuantizationTest {
  private static final int DIMENSIONS = 64;
  private static final int POINTS = 1200;
  private static final int QUERIES = 10;
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  @TempDir Path folder;
  private final Random random = new Random(4);

  private static CollectionConfig config(
      Distance distance, QuantizationConfig.@Nullable Bits bits) {
    var quantization = bits == null ? null : new QuantizationConfig.Turbo(bits, null, null);
    var hnsw = new HnswConfig(8L, 24L, 10L, null, null, null, null, null, null, null);
    return EngineHarness.config(
        VectorsConfig.unnamed(
            new VectorParams(DIMENSIONS, distance, hnsw, quantization, null, null, null, true)),
        new OptimizersConfig(null, null, 1L, null, null, 80L, null, null, null));
  }

  /** Returns two to six vectors around one of forty topics. */
  private VectorValue multi() {
    var topic = new Random(random.nextInt(40)).doubles(DIMENSIONS, -1, 1).toArray();
    var flat = new float[(2 + random.nextInt(5)) * DIMENSIONS];
    for (int i = 0; i < flat.length; i++) {
      flat[i] = (float) (topic[i % DIMENSIONS] + 0.6 * random.nextGaussian());
    }
    return new VectorValue.Multi(flat, DIMENSIONS);
  }

  private EngineHarness indexed(CollectionConfig config) {
    var rig = new EngineHarness(folder, config, LocalDisk.INSTANCE, 1 << 26);
    rig.apply(
        new UpdateOperation.Upsert(
            LongStream.range(0, POINTS)
                .mapToObj(id ->
                    new Point(
                        PointId.num(id),
                        id % 100 == 7 ? Map.of() : Map.of("", multi()),
                        Payload.EMPTY))
                .toList()));
    rig.runBackground();
    return rig;
  }

  private static List<ScoredPoint> search(
      EngineHarness rig, VectorValue query, SearchParams params) {
    return rig.searching(new ShardVectorSearchRequest("", query, Filter.ALL, params, null, 10))
        .join();
  }

  private static SearchParams params(long ef, boolean ignore, @Nullable Boolean rescore) {
    return new SearchParams(
        ef, false, false, new SearchParams.Quantization(ignore, rescore, null), null, null);
  }

  private double recall(EngineHarness rig, long ef) {
    long hits = 0;
    for (int i = 0; i < QUERIES; i++) {
      var query = multi();
      var found =
          search(rig, query, params(ef, false, null)).stream().map(ScoredPoint::id).toList();
      hits += search(rig, query, EXACT).stream().filter(hit -> found.contains(hit.id())).count();
    }
    return hits / (10.0 * QUERIES);
  }

  private static long quantizedBytes(EngineHarness rig) {
    return ShardMemoryUsageCollector.read(rig.engine().view()).stream()
        .filter(part -> part.kind() == ShardComponentMemoryUsage.Kind.QUANTIZED_VECTORS)
        .mapToLong(part -> part.usage().diskBytes())
        .sum();
  }

  @ParameterizedTest
  @CsvSource({"EUCLID, BITS8", "DOT, BITS4", "COSINE, BITS2", "DOT, BITS1"})
  void searchesUseTheQuantizedVectorsAlsoAfterARestart(
      Distance distance, QuantizationConfig.Bits bits) {
    try (var rig = indexed(config(distance, bits))) {
      rig.flush();
      rig.reopen();
      assertThat(recall(rig, 16)).as("by the graph").isGreaterThan(0.85);
      assertThat(recall(rig, POINTS)).as("by a scan").isGreaterThan(0.85);

      var query = multi();
      var best = search(rig, query, EXACT).getFirst();
      assertThat(search(rig, query, params(POINTS, false, false)).getFirst().score() / best.score())
          .isNotEqualTo(1f)
          .isBetween(0.8f, 1.2f);
      assertThat(search(rig, query, params(POINTS, false, true))).startsWith(best);
      assertThat(search(rig, query, params(POINTS, true, false))).startsWith(best);
    }
  }

  @Test
  void indexedSegmentsFollowAChangeOfTheSetting() {
    try (var rig = indexed(config(Distance.DOT, null))) {
      rig.engine().configure(config(Distance.DOT, QuantizationConfig.Bits.BITS8));
      rig.runBackground();
      assertThat(quantizedBytes(rig) / (4.0 * POINTS * DIMENSIONS)).isBetween(1.0, 1.2);
      rig.engine().configure(config(Distance.DOT, null));
      rig.runBackground();
      assertThat(quantizedBytes(rig)).isZero();
    }
  }
}
