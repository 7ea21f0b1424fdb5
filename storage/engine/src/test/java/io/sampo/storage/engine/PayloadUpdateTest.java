package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.RowsByPayloadValueGrouper;
import io.sampo.storage.segment.SegmentView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what payload changes cost, and the cases in which they do affect a graph. */
class PayloadUpdateTest {
  private static final int POINTS = 1100;
  private static final JsonPath TAG = JsonPath.of("tag");

  @TempDir Path folder;

  private static CollectionConfig config(@Nullable Long payloadM) {
    var plain =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(2, Distance.EUCLID)),
            new OptimizersConfig(null, null, null, null, null, 1L, null, null, null));
    var hnsw = new HnswConfig(4L, 8L, null, null, null, payloadM, null, null, null, null);
    return new CollectionConfig(
        plain.params(), hnsw, plain.optimizers(), plain.wal(), null, null, null, null);
  }

  private EngineHarness indexedShard(@Nullable Long payloadM) {
    var rig = new EngineHarness(folder, config(payloadM));
    rig.apply(
        new UpdateOperation.Upsert(
            IntStream.range(0, POINTS).mapToObj(id -> point(id, id % 37, id % 41)).toList()));
    set(rig, POINTS, "tag", "old");
    createIndex(rig);
    rig.runBackground();
    rig.flush();
    return rig;
  }

  private static void createIndex(EngineHarness rig) {
    rig.apply(
        new UpdateOperation.CreateFieldIndex(TAG, FieldSchema.of(FieldSchema.FieldType.KEYWORD)));
  }

  private static void set(EngineHarness rig, int points, String key, String value) {
    rig.apply(
        new UpdateOperation.SetPayload(
            LongStream.range(0, points).mapToObj(PointId::num).toList(),
            Payloads.encode(Map.of(key, value)),
            null));
  }

  private static Filter tagged(String value) {
    return Filter.must(Condition.Field.match("tag", new Condition.Match.Keyword(value)));
  }

  private static SegmentView indexed(EngineHarness rig) {
    return rig.engine().view().segments().getFirst();
  }

  private static GraphIndex graph(EngineHarness rig) {
    return Objects.requireNonNull(indexed(rig).segment().vectors(0).graph());
  }

  @Test
  void changingAllPayloadsKeepsVectorsAndGraphAndGivesTheSpaceBack() throws IOException {
    try (var rig = indexedShard(null)) {
      var graphFile = Files.createLink(folder.resolve("first-graph"), graph(rig).file().path());
      long vectorBytes = rig.engine().stats().usage().of(Counter.VECTOR_IO_WRITE);
      long diskBytes = indexed(rig).segment().diskBytes();

      for (var tag : List.of("one", "two", "six")) {
        set(rig, POINTS, "tag", tag);
        rig.runBackground();
        rig.flush();
      }

      assertThat(rig.engine().stats().usage().of(Counter.VECTOR_IO_WRITE)).isEqualTo(vectorBytes);
      rig.reopen();
      assertThat(Files.isSameFile(graph(rig).file().path(), graphFile)).isTrue();
      assertThat(indexed(rig).segment().diskBytes()).isEqualTo(diskBytes);
      assertThat(rig.engine().view().count(tagged("six"), true, EngineHarness.LATE))
          .isEqualTo(POINTS);
    }
  }

  @Test
  void aFewLargeUpdatesAreReclaimedToo() {
    try (var rig = indexedShard(null)) {
      for (int round = 0; round < 12; round++) {
        set(rig, 1, "blob", "x".repeat(1 << 20) + round);
        rig.runBackground();
      }

      assertThat(indexed(rig).segment().diskBytes()).isLessThan(6L << 20);
    }
  }

  @Test
  void onlyAChangeOfTenantMovesAPointOutOfItsGraph() {
    try (var rig = indexedShard(4L)) {
      set(rig, 10, "color", "red");
      set(rig, 10, "tag", "old");
      assertThat(indexed(rig).live()).isEqualTo(POINTS);

      set(rig, 10, "tag", "new");
      assertThat(indexed(rig).live()).isEqualTo(POINTS - 10);
    }
  }

  @Test
  void aTenantGraphIsRebuiltIfTenantsChangedWhileTheirIndexWasDropped() {
    try (var rig = indexedShard(4L)) {
      int key = indexed(rig).segment().vectors(0).graphs().getLast().settings().group();
      rig.apply(new UpdateOperation.DeleteFieldIndex(TAG));
      set(rig, 10, "tag", "new");
      createIndex(rig);
      assertThat(RowsByPayloadValueGrouper.of(tagged("old"), indexed(rig), key)).isNull();

      rig.runBackground();

      assertThat(RowsByPayloadValueGrouper.of(tagged("old"), indexed(rig), key))
          .hasSize(POINTS - 10);
    }
  }

  @Test
  void concurrentReadersSeeWholeOperations() {
    try (var rig = indexedShard(null)) {
      long first = rig.operation();
      var writer =
          CompletableFuture.runAsync(() -> {
            for (int round = 1; round <= 20; round++) {
              set(rig, 200, "tag", "t" + round);
              rig.runBackground();
            }
          });
      do {
        var view = rig.engine().view();
        long round = view.operation() - first;
        assertThat(view.count(tagged("t" + round), true, EngineHarness.LATE))
            .isEqualTo(round == 0 ? 0 : 200);
      } while (!writer.isDone());
      writer.join();
    }
  }
}
