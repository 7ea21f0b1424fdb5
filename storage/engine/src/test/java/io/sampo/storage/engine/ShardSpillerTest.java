package io.sampo.storage.engine;

import static io.sampo.storage.engine.IndexBudgetTest.index;
import static io.sampo.storage.engine.IndexBudgetTest.matching;
import static io.sampo.storage.engine.IndexBudgetTest.upsert;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.sparse.PostingsFile;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.io.TmpfsDirFactory;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.MemoryBudget.Use;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SparseFieldStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Indexes move to files when memory is scarce, and shards that lacked memory recover. */
class ShardSpillerTest {
  private static final long LIMIT_BYTES = 1 << 20;
  private static final int POINTS = 600;
  private static final JsonPath KEYWORD = JsonPath.of("KEYWORD");
  private static final CollectionConfig CONFIG =
      EngineHarness.config(
          VectorsConfig.NONE,
          Map.of("s", new SparseVectorParams(null, null)),
          OptimizersConfig.DEFAULTS);

  @TempDir(factory = TmpfsDirFactory.class)
  Path folder;

  private final Queue<Runnable> spills = new ArrayDeque<>();
  private volatile Executor spillExecutor = spills::add;
  private final MemoryBudget budget =
      new MemoryBudget(LIMIT_BYTES, Duration.ofSeconds(30), task -> spillExecutor.execute(task));
  private final Reservation others = budget.open(Use.INDEX);
  private final ScriptedDisk disk = new ScriptedDisk();
  private final List<EngineHarness> shards = new ArrayList<>();

  @AfterEach
  void closingReturnsAllMemory() {
    shards.forEach(EngineHarness::close);
    others.close();
    assertThat(budget.usedBytes(Use.INDEX)).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void manySmallShardsStayGreenThroughWritesAndCrashes(boolean createsIndexFirst) {
    for (int i = 0; i < 6; i++) {
      var shard = open();
      if (createsIndexFirst) {
        index(shard, FieldType.KEYWORD);
      }
      upsert(shard, 0, POINTS);
      index(shard, FieldType.KEYWORD);
      shard.flush();
    }
    shards.forEach(shard -> assertIndexed(shard, POINTS));

    for (int first = POINTS; first < 2 * POINTS; first += 100) {
      for (var shard : shards) {
        upsert(shard, first, first + 100);
        assertIndexed(shard, first + 100);
      }
    }

    for (var shard : shards) {
      shard.reopen();
      shard.engine().enableSpilling();
      assertIndexed(shard, POINTS);
    }
  }

  @ParameterizedTest
  @EnumSource(FieldType.class)
  void largeRequestGetsTheMemoryOfPayloadIndexesAndIdTables(FieldType type) {
    var shard = open();
    int points = type == FieldType.KEYWORD ? POINTS : 3 * POINTS;
    index(shard, type);
    upsert(shard, 0, points);

    assertLargeRequestIsServed();

    assertThat(shard.engine().info().indexedPoints())
        .containsEntry(JsonPath.of(type.name()), (long) points);
  }

  @Test
  void largeRequestGetsTheMemoryOfSparseIndexes() {
    var shard = open();
    upsert(shard, 0, POINTS);
    var expected = searchSparse(shard);

    assertLargeRequestIsServed();

    assertThat(searchSparse(shard)).hasSize(1).isEqualTo(expected);
    upsert(shard, POINTS, POINTS + 1);
    assertThat(searchSparse(shard)).hasSize(2);
  }

  @Test
  void spilledPayloadUpdatesAreFoundAndCompactedAfterTheNextUpdate() {
    var shard = open();
    index(shard, FieldType.KEYWORD);
    upsert(shard, 0, POINTS);
    assertLargeRequestIsServed();
    IntStream.range(0, POINTS).forEach(id -> update(shard, id, POINTS + id));

    assertLargeRequestIsServed();
    assertThat(matching(shard, POINTS + 7)).containsExactly(PointId.num(7));
    assertThat(matching(shard, 7)).isEmpty();

    update(shard, 8, POINTS + 7);
    assertThat(matching(shard, POINTS + 7)).containsExactly(PointId.num(7), PointId.num(8));
    shard.runBackground();
    assertThat(shard.engine().view().segments()).allMatch(view -> view.payloads().count() == 0);
    assertThat(matching(shard, POINTS + 7)).containsExactly(PointId.num(7), PointId.num(8));
  }

  @Test
  void deniedIndexOfPayloadUpdatesReturnsWithTheMemory() {
    var shard = open();
    index(shard, FieldType.KEYWORD);
    upsert(shard, 0, 10);
    others.force(LIMIT_BYTES);
    update(shard, 0, 100);

    others.close();

    assertIndexed(shard, 10);
  }

  @Test
  void indexLargerThanTheBudgetIsBuiltAsAFile() {
    var shard = open();
    upsert(shard, 0, 8 * POINTS);
    index(shard, FieldType.KEYWORD);
    assertIndexed(shard, 8 * POINTS);
  }

  @Test
  void deniedSparseIndexIsBuiltAsAFile() {
    var shard = open();
    upsert(shard, 0, POINTS);
    others.force(LIMIT_BYTES);
    var expected = searchSparse(shard);

    maintain(shard);

    var sparse =
        (SparseFieldStorage) shard.engine().view().segments().getFirst().segment().vectors(0);
    assertThat(sparse.upTo(POINTS, new int[] {3}, EngineHarness.LATE))
        .isInstanceOf(PostingsFile.class);
    assertThat(searchSparse(shard)).hasSize(1).isEqualTo(expected);
  }

  @Test
  void redShardRecoversWhenTheDiskHasRoomAgain() {
    var shard = open();
    upsert(shard, 0, 8 * POINTS);
    disk.room(0);
    index(shard, FieldType.KEYWORD);
    assertThat(shard.engine().info().status()).isEqualTo(Status.RED);
    assertThat(matching(shard, 7)).containsExactly(PointId.num(7));

    disk.room(Long.MAX_VALUE);
    maintain(shard);

    assertIndexed(shard, 8 * POINTS);
  }

  @Test
  void mergeThatWasDeniedMemoryResumesWithoutWrites() {
    spillExecutor = Thread.ofPlatform()::start; // The merge blocks this thread.
    var shard = open();
    for (int i = 0; i < 3; i++) {
      upsert(shard, i * POINTS, (i + 1) * POINTS);
      searchSparse(shard);
      budget.spiller().spillAll();
    }
    shard.flush();
    others.force(LIMIT_BYTES);
    shard.runBackground();
    assertThat(shard.engine().info().status()).isEqualTo(Status.RED);

    others.close();
    maintain(shard);

    assertThat(shard.engine().info().status()).isEqualTo(Status.GREEN);
    assertThat(shard.engine().view().segments()).hasSize(2);
  }

  @Test
  void nodeWithoutAnyRoomDoesNotSealEveryWrite() {
    var shard = open();
    others.force(LIMIT_BYTES);
    index(shard, FieldType.KEYWORD);
    IntStream.range(0, 10).forEach(id -> upsert(shard, id, id + 1));
    assertThat(shard.engine().view().segments()).hasSize(1);

    others.close();
    maintain(shard);
    assertIndexed(shard, 10);
  }

  /** Asks for all memory but the fixed overhead of a shard with two segments. */
  private void assertLargeRequestIsServed() {
    try (var request = budget.open(Use.REQUEST)) {
      var granted = request.growAsync(LIMIT_BYTES / 16 * 15 - (50 << 10));
      assertThat(granted).isNotDone();
      spills.remove().run();
      assertThat(granted).isCompleted();
    }
  }

  private static void assertIndexed(EngineHarness shard, int points) {
    assertThat(shard.engine().info().optimizerError()).isNull();
    assertThat(shard.engine().info().indexedPoints()).containsEntry(KEYWORD, (long) points);
    assertThat(matching(shard, points - 1)).containsExactly(PointId.num(points - 1));
  }

  private EngineHarness open() {
    var shard =
        new EngineHarness(
            folder.resolve("shard" + shards.size()), CONFIG, disk, Long.MAX_VALUE, budget);
    shards.add(shard);
    shard.engine().enableSpilling();
    return shard;
  }

  private static void maintain(EngineHarness shard) {
    shard.pass(Duration.ofSeconds(5));
    shard.engine().retryIndexes();
    shard.runBackground();
  }

  private static List<ScoredPoint> searchSparse(EngineHarness shard) {
    return shard.search(
        "s", new VectorValue.Sparse(new int[] {3, POINTS}, new float[] {1, 9}), Filter.ALL, 5);
  }

  private static void update(EngineHarness shard, int id, int value) {
    var payload = Payloads.encode(Map.of("KEYWORD", IndexBudgetTest.keyword(value)));
    shard.apply(new UpdateOperation.SetPayload(List.of(PointId.num(id)), payload, null));
  }
}
