package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.MemoryBudget.Use;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.BaseOrDeltaPayloadIndex;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Indexes stay within the memory budget, and results are the same without them. */
class IndexBudgetTest {
  private static final JsonPath TEXT = JsonPath.of("KEYWORD");
  private static final JsonPath NUMBER = JsonPath.of("INTEGER");
  private static final int POINTS = 2_000;
  private static final long LIMIT_BYTES = 4 << 20;
  private static final CollectionConfig CONFIG =
      EngineHarness.config(
          VectorsConfig.NONE,
          Map.of("s", new SparseVectorParams(null, null)),
          OptimizersConfig.DEFAULTS);

  @TempDir Path folder;
  private final MemoryBudget budget = new MemoryBudget(LIMIT_BYTES, Duration.ZERO);
  private final Reservation others = budget.open(Use.INDEX);

  @ParameterizedTest
  @EnumSource(value = FieldType.class, names = "BOOL", mode = EnumSource.Mode.EXCLUDE)
  void anIndexThatDoesNotFitIsReportedAndBuiltWhenThereIsRoom(FieldType type) {
    var field = JsonPath.of(type.name());
    try (var rig = rig()) {
      upsert(rig, 0, POINTS);
      long empty = used();
      leave(16 << 10);
      index(rig, type);

      assertThat(rig.engine().info().status()).isEqualTo(Status.RED);
      assertThat(rig.engine().info().optimizerError()).contains(type.name(), "-Xmx");
      assertThat(used()).isEqualTo(empty);

      others.close();
      rig.engine().retryIndexes();
      rig.runBackground();
      assertThat(rig.engine().failedIndexes()).isEmpty();
      assertThat(rig.engine().info().indexedPoints()).containsEntry(field, (long) POINTS);
      assertThat(used()).isGreaterThan(empty + POINTS * 12);

      rig.apply(new UpdateOperation.DeleteFieldIndex(field));
      assertThat(used()).isEqualTo(empty);
    }
  }

  @Test
  void anIndexThatOutgrowsTheBudgetLeavesItToTheOthersAndReadsStayRight() {
    try (var rig = rig()) {
      leave(200 << 10);
      index(rig, FieldType.KEYWORD);
      index(rig, FieldType.BOOL);
      for (int first = 0; first < POINTS; first += 100) {
        upsert(rig, first, first + 100);
      }
      assertThat(rig.engine().failedIndexes()).containsOnlyKeys(TEXT);
      assertThat(matching(rig, 1234)).containsExactly(PointId.num(1234));

      rig.runBackground();
      rig.flush();
      rig.reopen();
      assertThat(rig.engine().failedIndexes()).containsOnlyKeys(TEXT);
      assertThat(matching(rig, 7)).containsExactly(PointId.num(7));

      others.close();
      rig.reopen();
      assertThat(rig.engine().failedIndexes()).isEmpty();
      assertThat(matching(rig, 7)).containsExactly(PointId.num(7));
    }
    assertThat(used()).isZero();
  }

  @Test
  void payloadUpdatesWhoseIndexDoesNotFitAreStillFound() {
    try (var rig = rig()) {
      upsert(rig, 0, POINTS);
      index(rig, FieldType.INTEGER);
      others.force(LIMIT_BYTES); // more than sealing the segment frees
      var ids = IntStream.range(0, POINTS / 2).mapToObj(PointId::num).toList();
      rig.apply(new UpdateOperation.SetPayload(ids, Payloads.encode(Map.of("INTEGER", -1L)), null));
      var view = rig.engine().view();
      var updated = Filter.must(Condition.Field.match("INTEGER", new Condition.Match.Int(-1)));

      assertThat(
              BaseOrDeltaPayloadIndex.of(view.segments().getFirst(), NUMBER)
                  .getLast()
                  .indexes()
                  .failure(NUMBER))
          .isNotNull();
      assertThat(view.resolve(updated, EngineHarness.LATE)).isEqualTo(ids);
      assertThat(
              view.readSync(new ShardReadRequest.Facet(NUMBER, Filter.ALL, 1), EngineHarness.LATE))
          .containsExactly(new FacetHit(new FacetValue.Int(-1), POINTS / 2));
    }
  }

  @Test
  void orderAndFacetsBuildAnIndexOfTheirOwnFromTheRequestsMemory() {
    try (var rig = rig()) {
      upsert(rig, 0, POINTS);
      leave(0);
      index(rig, FieldType.INTEGER);
      assertThat(rig.engine().failedIndexes()).containsOnlyKeys(NUMBER);
      var view = rig.engine().view();
      var order = new OrderBy(NUMBER, OrderBy.Direction.DESC, null);
      var last =
          new ShardReadRequest.OrderedScrollRead(
              order, 1, Filter.ALL, PayloadSelector.NONE, VectorSelector.NONE);
      var facet = new ShardReadRequest.Facet(NUMBER, Filter.ALL, 3);

      assertThat(view.readSync(last, EngineHarness.LATE))
          .extracting(PointRecord::id)
          .containsExactly(PointId.num(POINTS - 1));
      assertThat(view.readSync(facet, EngineHarness.LATE)).hasSize(3);
      var none = new MemoryBudget(0, Duration.ZERO).open(Use.INDEX);
      assertThatThrownBy(() -> view.readSync(last, EngineHarness.LATE.reserving(none)))
          .hasMessageContaining("Too large");
    }
  }

  @Test
  void anIndexThatFitsOnlyOnceSurvivesAMerge() {
    try (var rig = new EngineHarness(folder, CONFIG, LocalDisk.INSTANCE, 1 << 18, budget)) {
      index(rig, FieldType.KEYWORD);
      upsert(rig, 0, POINTS);
      var most = IntStream.range(0, POINTS * 3 / 4).<PointId>mapToObj(PointId::num).toList();
      rig.apply(new UpdateOperation.DeletePoints(most));
      long before = used();
      leave(64 << 10);

      rig.runBackground();
      rig.flush();

      assertThat(rig.engine().failedIndexes()).isEmpty();
      assertThat(rig.engine().info().indexedPoints()).containsEntry(TEXT, POINTS / 4L);
      long tombstoneIdBytes =
          rig.engine().view().tombstones().getLast().segment().ids().anonymousBytes();
      assertThat(used() - tombstoneIdBytes).isLessThan(before / 10);
    }
  }

  @Test
  void sparseSearchesFindTheSameWhenTheirIndexDoesNotFit() {
    var query = new VectorValue.Sparse(new int[] {3, 1500}, new float[] {1, 9});
    try (var rig = rig()) {
      upsert(rig, 0, POINTS);
      var expected = rig.search("s", query, Filter.ALL, 5);
      assertThat(expected).hasSize(2);
      assertThat(used()).isGreaterThan(POINTS * 100);
      rig.flush();
      rig.reopen();
      long empty = used();
      leave(64 << 10);

      assertThat(rig.search("s", query, Filter.ALL, 5)).isEqualTo(expected);
      assertThat(used()).isEqualTo(empty);
    }
  }

  private EngineHarness rig() {
    return new EngineHarness(folder, CONFIG, LocalDisk.INSTANCE, 1 << 20, budget);
  }

  /** Simulates other indexes that use all but {@code bytes} of the index budget. */
  private void leave(long bytes) {
    others.force(LIMIT_BYTES / 4 * 3 - budget.usedBytes(Use.INDEX) - bytes);
  }

  private long used() {
    return budget.usedBytes(Use.INDEX) - others.bytes();
  }

  static void index(EngineHarness rig, FieldType type) {
    rig.apply(new UpdateOperation.CreateFieldIndex(JsonPath.of(type.name()), FieldSchema.of(type)));
  }

  static List<PointId> matching(EngineHarness rig, int id) {
    var match = new Condition.Match.Keyword(keyword(id));
    var field = new Condition.Field(TEXT, match, null, null, null, null, null, null, null, null);
    return rig.engine()
        .view()
        .readSync(new ShardReadRequest.MatchingIds(Filter.must(field)), EngineHarness.LATE);
  }

  static void upsert(EngineHarness rig, int from, int to) {
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(from, to).mapToObj(IndexBudgetTest::point).toList()));
  }

  /** Returns a point with one payload field per index type, named after the type. */
  private static Point point(int id) {
    var payload = new HashMap<String, @Nullable Object>();
    payload.put("KEYWORD", keyword(id));
    payload.put("TEXT", "word" + id);
    payload.put("INTEGER", (long) id);
    payload.put("FLOAT", id + 0.5);
    payload.put("BOOL", true);
    payload.put("DATETIME", "2024-01-01T00:00:00Z");
    payload.put("UUID", new PointId.Uuid(1, id).toString());
    payload.put("GEO", Map.of("lon", 1.0, "lat", 2.0));
    var sparse = new VectorValue.Sparse(new int[] {id}, new float[] {1});
    return new Point(PointId.num(id), Map.of("s", sparse), Payloads.encode(payload));
  }

  static String keyword(int id) {
    return id + "x".repeat(200);
  }
}
