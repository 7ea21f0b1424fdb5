package io.sampo.storage.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.engine.ShardSnapshotValidator;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardTextSearchRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies random operations to a shard and to a map. A second shard receives the map's points only
 * as upserts, so it has no payload updates, and both shards must return the same results for all
 * reads.
 */
class PayloadUpdateModelTest {
  private static final int IDS = 120;
  private static final int STEPS = 120;
  private static final List<String> KEYS = List.of("k", "n", "x", "b", "g", "o", "t", "plain");
  private static final Map<String, FieldSchema> INDEXES =
      new TreeMap<>(
          Map.of(
              "k",
              FieldSchema.of(FieldType.KEYWORD),
              "n",
              FieldSchema.of(FieldType.INTEGER),
              "x",
              FieldSchema.of(FieldType.FLOAT),
              "g",
              FieldSchema.of(FieldType.GEO),
              "o[].k",
              FieldSchema.of(FieldType.KEYWORD, "o[]"),
              "t",
              scoredText()));

  @TempDir Path folder;
  private final Random random = new Random(0);
  private final Map<PointId, Point> model = new TreeMap<>();
  private final List<UpdateOperation> wal = new ArrayList<>();
  private final Set<String> indexed = new HashSet<>();
  private EngineHarness shard;
  private EngineHarness reference;

  private static FieldSchema scoredText() {
    var text = new FieldSchema.TextParams(null, null, null, null, null, null, null, null, true);
    return new FieldSchema(
        FieldType.TEXT,
        true,
        new FieldSchema.Params(null, null, null, null, null, null, null, null, text, null));
  }

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("seeds", 1));
  }

  @BeforeEach
  void open() {
    var config =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(8, Distance.DOT)),
            new OptimizersConfig(0.4, 20L, 2L, null, null, 1L, null, null, null));
    shard = new EngineHarness(folder.resolve("shard"), config, LocalDisk.INSTANCE, 20_000);
    reference = new EngineHarness(folder.resolve("reference"), config);
  }

  @AfterEach
  void close() {
    shard.close();
    reference.close();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void updatedPayloadsReadLikeUpsertedOnes(long seed) {
    random.setSeed(seed);
    applyToBoth(
        new UpdateOperation.CreateVectorName(
            "multi", new NewVector.Dense(8, Distance.DOT, true, null)));
    applyToBoth(new UpdateOperation.CreateVectorName("sparse", new NewVector.Sparse(null, null)));
    INDEXES.keySet().forEach(this::toggleIndex);
    upsert(LongStream.range(0, IDS).mapToObj(PointId::num).toList());
    for (int step = 0; step < STEPS; step++) {
      var before = shard.engine().view();
      var expectedBefore = reference.engine().view();
      int choice = random.nextInt(20);
      switch (choice) {
        case 0 -> crashAndReplay();
        case 1 -> toggleIndex(pick(List.copyOf(INDEXES.keySet())));
        case 2, 3 -> shard.flush();
        case 4, 5, 6 -> optimizeDuringWrites();
        default -> write();
      }
      if (choice > 1) {
        compare(before, expectedBefore);
      }
      compare(shard.engine().view(), reference.engine().view());
      assertThat(shard.engine().info().indexedPoints())
          .isEqualTo(reference.engine().info().indexedPoints());
    }
    shard.flush();
    ShardSnapshotValidator.validate(shard.folder());
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(longs = {1, 2})
  void updatedPayloadsReadLikeUpsertedOnesWithMoreSeeds(long seed) {
    updatedPayloadsReadLikeUpsertedOnes(seed);
  }

  private void crashAndReplay() {
    var states = shard.engine().view().states(null, IDS, EngineHarness.LATE);
    shard.reopen();
    wal.subList((int) shard.operation(), wal.size()).forEach(shard::apply);
    assertThat(shard.engine().view().states(null, IDS, EngineHarness.LATE))
        .extracting(ReplicatedPoint::stamps)
        .isEqualTo(states.stream().map(ReplicatedPoint::stamps).toList());
  }

  private void optimizeDuringWrites() {
    var left = new AtomicInteger(random.nextInt(5));
    shard.duringRewrites(() -> {
      if (left.getAndDecrement() > 0) {
        write();
      }
    });
    shard.runBackground();
    left.set(0);
    assertThat(shard.engine().info().status()).isEqualTo(CollectionInfo.Status.GREEN);
  }

  private void toggleIndex(String field) {
    if (indexed.remove(field)) {
      applyToBoth(new UpdateOperation.DeleteFieldIndex(JsonPath.of(field)));
    } else {
      indexed.add(field);
      applyToBoth(
          new UpdateOperation.CreateFieldIndex(
              JsonPath.of(field), Objects.requireNonNull(INDEXES.get(field))));
    }
  }

  private void write() {
    var ids =
        random.longs(1 + random.nextInt(20), 0, IDS).distinct().mapToObj(PointId::num).toList();
    var known = ids.stream().filter(model::containsKey).toList();
    var payload = payload();
    var key = pick(KEYS);
    var paths = List.of(JsonPath.of(key));
    var oneKey =
        PayloadEditor.join(
            Payloads.encode(Map.of("step", (long) wal.size())), payload, key::equals);
    switch (random.nextInt(14)) {
      case 0, 1 -> upsert(ids);
      case 2 -> {
        ids.forEach(model::remove);
        applyToBoth(new UpdateOperation.DeletePoints(ids));
      }
      case 3 -> edit(known, new UpdateOperation.OverwritePayload(known, payload), _ -> payload);
      case 4 -> edit(known, new UpdateOperation.ClearPayload(known), _ -> Payload.EMPTY);
      case 5 ->
          edit(
              known,
              new UpdateOperation.DeletePayload(known, paths),
              old -> PayloadEditor.delete(old, paths));
      case 6 -> {
        var vectors = known.stream().map(id -> new PointVectors(id, vectors())).toList();
        vectors.forEach(one ->
            model.computeIfPresent(
                one.id(), (id, old) -> new Point(id, one.vectors(), old.payload())));
        edit(known, new UpdateOperation.UpdateVectors(vectors), old -> old);
      }
      default ->
          edit(
              known,
              new UpdateOperation.SetPayload(known, oneKey, null),
              old -> PayloadEditor.set(old, oneKey, null));
    }
  }

  private void upsert(List<PointId> ids) {
    ids.forEach(id -> model.put(id, new Point(id, vectors(), payload())));
    applyToBoth(upsertOfModel(ids));
  }

  private void edit(List<PointId> ids, UpdateOperation operation, UnaryOperator<Payload> change) {
    ids.forEach(id ->
        model.computeIfPresent(
            id, (_, old) -> new Point(id, old.vectors(), change.apply(old.payload()))));
    apply(operation, upsertOfModel(ids));
  }

  private UpdateOperation upsertOfModel(List<PointId> ids) {
    return new UpdateOperation.Upsert(
        model.values().stream().filter(point -> ids.contains(point.id())).toList());
  }

  private void applyToBoth(UpdateOperation operation) {
    apply(operation, operation);
  }

  private void apply(UpdateOperation operation, UpdateOperation equivalent) {
    wal.add(operation);
    assertThat(shard.apply(operation)).isEmpty();
    assertThat(reference.apply(equivalent)).isEmpty();
  }

  private void compare(ShardSearcher actual, ShardSearcher expected) {
    for (var read : reads()) {
      assertThat(answer(actual, read))
          .as("%s after operation %d", read, actual.operation())
          .isEqualTo(answer(expected, read));
    }
  }

  private static Object answer(ShardSearcher view, ShardReadRequest<?> read) {
    return view.read(read, EngineHarness.LATE).toCompletableFuture().join();
  }

  private List<ShardReadRequest<?>> reads() {
    var filter = FilterJson.filter(RandomFilters.filter(random, 1));
    var keyword =
        Filter.must(
            Condition.Field.match("k", new Condition.Match.Keyword("k" + random.nextInt(12))));
    var exact = new SearchParams(null, true, false, null, null, null);
    var reads = new ArrayList<ShardReadRequest<?>>();
    reads.add(new ShardReadRequest.ComputeDigest());
    reads.add(new ShardReadRequest.MatchingIds(keyword));
    reads.add(
        new ShardReadRequest.MatchingIds(
            Filter.must(new Condition.Nested(JsonPath.of("o"), keyword))));
    reads.add(
        new ShardReadRequest.Search(
            new ShardVectorSearchRequest("", vector(), filter, exact, null, IDS),
            PayloadSelector.NONE,
            VectorSelector.NONE));
    if (indexed.contains("k")) {
      reads.add(new ShardReadRequest.Facet(JsonPath.of("k"), filter, IDS));
    }
    if (indexed.contains("n")) {
      var order = new OrderBy(JsonPath.of("n"), pick(List.of(OrderBy.Direction.values())), null);
      reads.add(
          new ShardReadRequest.OrderedScrollRead(
              order, 40, filter, PayloadSelector.NONE, VectorSelector.NONE));
    }
    if (indexed.contains("t")) {
      reads.add(
          new ShardReadRequest.SearchText(
              new ShardTextSearchRequest(
                  JsonPath.of("t"), text(), 1.2f, 0.75f, filter, Filter.ALL, null, IDS)));
    }
    return reads;
  }

  private Payload payload() {
    return PayloadEditor.set(
        FilterJson.payload(RandomFilters.payload(random)),
        Payloads.encode(Map.of("t", text(), "plain", text())),
        null);
  }

  private String text() {
    return random
        .ints(1 + random.nextInt(4), 0, 8)
        .mapToObj(word -> "w" + word)
        .collect(Collectors.joining(" "));
  }

  private Map<String, VectorValue> vectors() {
    return Map.of(
        "",
        vector(),
        "multi",
        vector(),
        "sparse",
        new VectorValue.Sparse(new int[] {random.nextInt(9)}, new float[] {1}));
  }

  private VectorValue vector() {
    var values = new float[8];
    for (int i = 0; i < values.length; i++) {
      values[i] = random.nextInt(1000);
    }
    return new VectorValue.Dense(values);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
