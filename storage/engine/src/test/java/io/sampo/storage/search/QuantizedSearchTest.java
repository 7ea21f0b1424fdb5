package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.Folders;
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
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.QuantizationConfig.Bits;
import io.sampo.storage.schema.QuantizationConfig.Compression;
import io.sampo.storage.schema.QuantizationConfig.Encoding;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recall and the scores of searches with quantization. */
class QuantizedSearchTest {
  private static final int DIMENSIONS = 128;
  private static final int POINTS = 6_000;
  private static final int QUERIES = 60;
  private static final int LIMIT = 10;
  private static final OptimizersConfig SOON =
      new OptimizersConfig(null, null, null, null, null, 80L, null, null, null);

  private static final HnswConfig GRAPHS_ALWAYS =
      new HnswConfig(null, null, 10L, null, null, null, null, null, null, null);
  private static final SearchParams EXACT = new SearchParams(null, true, false, null, null, null);

  /** An indexed shard that each test copies. Quantizing it reuses the links of its graph. */
  @TempDir static Path template;

  @TempDir Path folder;

  private final Random random = new Random(4);
  private EngineHarness rig;

  private static CollectionConfig config(@Nullable QuantizationConfig quantization) {
    return config(quantization, GRAPHS_ALWAYS);
  }

  private static CollectionConfig config(
      @Nullable QuantizationConfig quantization, HnswConfig hnsw) {
    var vectors = VectorsConfig.unnamed(VectorParams.of(DIMENSIONS, Distance.COSINE));
    var plain = EngineHarness.config(vectors, SOON);
    return new CollectionConfig(
        plain.params(),
        hnsw.over(plain.hnsw()),
        plain.optimizers(),
        plain.wal(),
        quantization,
        null,
        null,
        null);
  }

  @BeforeAll
  static void createTemplate() {
    var random = new Random(3);
    var points = new ArrayList<Point>();
    for (int id = 0; id < POINTS; id++) {
      points.add(new Point(PointId.num(id), Map.of("", vector(random)), Payload.EMPTY));
    }

    try (var rig = new EngineHarness(template, config(null))) {
      rig.apply(new UpdateOperation.Upsert(points));
      rig.runBackground();
      rig.flush();
    }
  }

  @BeforeEach
  void copyTemplate() {
    var shard = folder.resolve("shard");
    Folders.copy(template, shard);
    rig = new EngineHarness(shard, config(null));
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private void quantize(@Nullable QuantizationConfig quantization) {
    rig.engine().configure(config(quantization));
    rig.runBackground();
  }

  /** Returns a vector near one of twenty cluster centers. */
  private static VectorValue.Dense vector(Random random) {
    var centre = new Random(random.nextInt(20));
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (centre.nextGaussian() + 0.7 * random.nextGaussian());
    }
    return new VectorValue.Dense(vector);
  }

  private static SearchParams params(
      boolean ignore, @Nullable Boolean rescore, @Nullable Double oversampling) {
    var quantization = new SearchParams.Quantization(ignore, rescore, oversampling);
    return new SearchParams(null, false, false, quantization, null, null);
  }

  private List<ScoredPoint> search(VectorValue query, Filter filter, SearchParams params) {
    var search = new ShardVectorSearchRequest("", query, filter, params, null, LIMIT);
    return rig.engine()
        .view()
        .read(
            new ShardReadRequest.Search(search, PayloadSelector.NONE, VectorSelector.NONE),
            EngineHarness.LATE)
        .toCompletableFuture()
        .join();
  }

  @Test
  void limitsBeyondThePointsReturnAllPoints() {
    var widest =
        new SearchParams(
            Long.MAX_VALUE,
            false,
            false,
            new SearchParams.Quantization(false, true, 1e300),
            null,
            null);
    for (var quantization :
        Arrays.asList(null, new QuantizationConfig.Binary(null, null, null, null))) {
      quantize(quantization);
      for (var params : List.of(SearchParams.DEFAULT, widest)) {
        var search =
            new ShardVectorSearchRequest(
                "", vector(random), Filter.ALL, params, null, Integer.MAX_VALUE);
        assertThat(rig.searching(search).join()).hasSize(POINTS);
      }
    }
  }

  /** The recall and the maximum score error of a set of searches. */
  private record Found(double recall, double error) {}

  private Found found(Filter filter, SearchParams params) {
    int hits = 0;
    double error = 0;
    for (int i = 0; i < QUERIES; i++) {
      var query = vector(random);
      var exact =
          search(query, filter, EXACT).stream()
              .collect(Collectors.toMap(ScoredPoint::id, ScoredPoint::score));
      for (var hit : search(query, filter, params)) {
        var score = exact.get(hit.id());
        if (score != null) {
          hits++;
          error = Math.max(error, Math.abs(score - hit.score()));
        }
      }
    }
    return new Found(hits / (double) (QUERIES * LIMIT), error);
  }

  private long bytesPerSearch(SearchParams params) {
    return bytesOf(
        new ShardVectorSearchRequest("", vector(random), Filter.ALL, params, null, LIMIT));
  }

  static Stream<Arguments> kinds() {
    return Stream.of(
        Arguments.of(new QuantizationConfig.Scalar(null, true, null), 0.9, 2, false),
        Arguments.of(new QuantizationConfig.Product(Compression.X8, null, null), 0.6, 3, false),
        Arguments.of(new QuantizationConfig.Turbo(Bits.BITS8, null, null), 0.9, 2, false),
        Arguments.of(new QuantizationConfig.Turbo(Bits.BITS2, null, null), 0.3, 8, true),
        Arguments.of(
            new QuantizationConfig.Binary(null, null, Encoding.ONE_BIT, null), 0.1, 25, true));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void rescoringGivesHighRecall(
      QuantizationConfig kind, double leastRecall, double oversampling, boolean isRescored) {
    quantize(kind);
    var automatic = found(Filter.ALL, SearchParams.DEFAULT);
    assertThat(automatic.error() < 1e-5).isEqualTo(isRescored);

    var estimated = found(Filter.ALL, params(false, false, null));
    assertThat(estimated.recall()).isGreaterThan(leastRecall);
    assertThat(estimated.error()).isBetween(1e-5, 0.3);

    var rescored = found(Filter.ALL, params(false, true, oversampling));
    assertThat(rescored.recall()).isGreaterThan(0.95);
    assertThat(rescored.error()).isCloseTo(0, within(1e-5));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_BIT", "TWO_BITS"})
  void coarseCodesKeepTheRecallUnlessTheSearchSetsItsOversampling(Encoding encoding) {
    quantize(new QuantizationConfig.Binary(null, null, encoding, null));

    assertThat(found(Filter.ALL, SearchParams.DEFAULT).recall()).isGreaterThan(0.95);
    assertThat(found(Filter.ALL, params(false, true, null)).recall()).isGreaterThan(0.95);
    assertThat(found(Filter.ALL, params(false, null, 1.0)).recall()).isLessThan(0.9);
  }

  @Test
  void codesThatRankWellNeedNoSecondSearch() {
    quantize(new QuantizationConfig.Scalar(null, null, null));
    var query = vector(random);
    var bytes =
        Stream.of(params(false, true, null), params(false, true, 1.0))
            .map(params -> new ShardVectorSearchRequest("", query, Filter.ALL, params, null, 100))
            .map(this::bytesOf)
            .toList();

    assertThat(bytes.getFirst()).isEqualTo(bytes.getLast());
  }

  /** Each rescoring sets its oversampling, because a fallback is judged by the shard's limit. */
  @ParameterizedTest
  @MethodSource("kinds")
  void aShardsShareOfTheLimitLosesNoneOfItsBestHits(QuantizationConfig kind) {
    quantize(kind);
    var few = LongStream.range(0, 900).mapToObj(PointId::num).collect(Collectors.toSet());
    var settings =
        List.of(params(false, null, 1.0), params(false, false, null), params(false, true, 2.0));
    for (int limit : List.of(10, 100, 1_000)) {
      var share = new ShardShare(1.0 / 12, limit, ShardShare.ALONE);
      for (var filter : List.of(Filter.ALL, Filter.must(new Condition.HasId(few)))) {
        for (var params : settings) {
          var whole = new ShardVectorSearchRequest("", vector(random), filter, params, null, limit);
          var shared = whole.withLimit(share.shardLimit()).withShare(share);

          assertThat(rig.searching(shared).join())
              .as("top %d, %s", limit, params)
              .isEqualTo(rig.searching(whole).join().subList(0, share.shardLimit()));
        }
      }
    }
  }

  @Test
  void aShardThatBypassesQuantizationSearchesOnlyForItsShare() {
    quantize(new QuantizationConfig.Binary(null, null, null, null));
    var share = new ShardShare(1.0 / 12, 1_000, ShardShare.ALONE);
    var whole =
        new ShardVectorSearchRequest(
            "", vector(random), Filter.ALL, params(true, null, null), null, share.mergedLimit());

    assertThat(bytesOf(whole.withLimit(share.shardLimit()).withShare(share)))
        .isLessThan(bytesOf(whole) / 2);
  }

  private long bytesOf(ShardVectorSearchRequest search) {
    long before = rig.engine().stats().usage().of(Counter.CPU);
    var _ = rig.searching(search).join();
    return rig.engine().stats().usage().of(Counter.CPU) - before;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aShardWithBinaryCodesFindsItsShareOfTheTopHundred(boolean isMultivector) {
    var params = new VectorParams(64, Distance.DOT, null, null, null, null, null, isMultivector);
    try (var shard =
        new RecallHarness(folder.resolve("other"), VectorDistribution.ORDINARY, params, 1_000)) {
      shard.fill();
      shard.index(new QuantizationConfig.Binary(null, null, null, null));
      var share = new ShardShare(1.0 / 12, 100, ShardShare.ALONE);

      assertThat(shard.recall(SearchParams.DEFAULT, 1, share)).isGreaterThan(0.97);
    }
  }

  @Test
  void aFilterThatLeavesFewIsKept() {
    quantize(new QuantizationConfig.Scalar(null, null, null));
    var few = LongStream.range(0, 300).mapToObj(PointId::num).collect(Collectors.toSet());
    var filter = Filter.must(new Condition.HasId(few));
    assertThat(found(filter, params(false, true, 2.0)).recall()).isGreaterThan(0.99);
  }

  @Test
  void originalVectorsAreUsedOnRequest() {
    quantize(new QuantizationConfig.Binary(null, null, null, null));
    var ignored = found(Filter.ALL, params(true, null, null));
    assertThat(ignored.recall()).isGreaterThan(0.97);
    assertThat(ignored.error()).isCloseTo(0, within(1e-5));
    assertThat(bytesPerSearch(params(true, null, null)))
        .isGreaterThan(3 * bytesPerSearch(params(false, true, 1.0)));
  }

  @Test
  void codesBesideTheLinksServeForAllKinds() {
    var inline = new HnswConfig(null, null, 10L, null, null, null, true, null, null, null);
    rig.engine().configure(config(new QuantizationConfig.Binary(null, null, null, null), inline));
    rig.runBackground();
    var found = found(Filter.ALL, params(false, false, null));
    assertThat(found.recall()).isGreaterThan(0.97);
    assertThat(found.error()).isCloseTo(0, within(1e-5));
  }

  @Test
  void changedSettingsAreCarriedOut() {
    quantize(new QuantizationConfig.Binary(null, null, null, null));
    long few = bytesPerSearch(params(false, false, null));
    quantize(new QuantizationConfig.Scalar(null, null, null));
    assertThat(bytesPerSearch(params(false, false, null))).isGreaterThan(4 * few);
    rig.flush();
    rig.reopen();
    assertThat(found(Filter.ALL, params(false, false, null)).error()).isBetween(1e-5, 0.01);
    quantize(null);
    assertThat(found(Filter.ALL, params(false, false, null)).error()).isCloseTo(0, within(1e-5));
  }
}
