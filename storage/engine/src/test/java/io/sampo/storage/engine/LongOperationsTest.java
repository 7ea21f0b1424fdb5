package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.search.ShardSearcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operation whose work grows with the shard holds up no thread that other shards need. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongOperationsTest {
  private static final CollectionConfig CONFIG = EngineHarness.plain(2, Distance.DOT);
  private static final List<PointId> IDS =
      LongStream.range(0, 10).<PointId>mapToObj(PointId::num).toList();

  /** Its slice is over at once, so a task leaves its place when it first offers its turn. */
  private final ChainedExecutor small = new ChainedExecutor("small", 1, Duration.ofNanos(1));

  @TempDir Path folder;

  @AfterEach
  void stop() {
    small.shutdown();
  }

  private static UpdateOperation upsert() {
    var vectors = Map.<String, VectorValue>of("", new VectorValue.Dense(new float[] {1, 2}));
    var payload = Payloads.encode(Map.of("f", "text"));
    return new UpdateOperation.Upsert(
        IDS.stream().map(id -> new Point(id, vectors, payload)).toList());
  }

  private boolean offersTurn(Runnable work) {
    return CompletableFuture.supplyAsync(
            () -> {
              work.run();
              return ChainedExecutor.hasVacated();
            },
            small)
        .join();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 1 << 20})
  void everyOperationOnManyPointsOffersItsTurnInSealedAndGrowingSegments(long sealBytes) {
    var field = JsonPath.of("f");
    var payload = Payloads.encode(Map.of("g", "other"));
    var operations = new ArrayList<>(List.of(upsert()));
    for (var type : FieldSchema.FieldType.values()) {
      operations.add(new UpdateOperation.CreateFieldIndex(field, FieldSchema.of(type)));
    }
    operations.addAll(
        List.of(
            new UpdateOperation.SetPayload(IDS, payload, null),
            new UpdateOperation.OverwritePayload(IDS, payload),
            new UpdateOperation.DeletePayload(IDS, List.of(field)),
            new UpdateOperation.ClearPayload(IDS),
            new UpdateOperation.DeleteVectors(IDS, List.of("")),
            new UpdateOperation.DeletePoints(IDS)));

    try (var rig = new EngineHarness(folder, CONFIG, LocalDisk.INSTANCE, sealBytes)) {
      assertThat(operations)
          .allMatch(operation -> offersTurn(() -> assertThat(rig.apply(operation)).isEmpty()));
      assertThat(offersTurn(() -> rig.engine().purgeTombstones(Long.MAX_VALUE))).isTrue();
      assertThat(offersTurn(rig.engine()::info)).isFalse();
    }
  }

  @Test
  void theViewOfAnOvertakingOperationNeverChanges() {
    try (var rig = new EngineHarness(folder, CONFIG)) {
      rig.apply(upsert());
      var engine = rig.engine();
      var views = new ArrayList<ShardSearcher>();

      engine.applyInParts(
          2,
          EngineHarness.stamp(2),
          delete(0, 6),
          List.of(delete(0, 3), delete(3, 6)),
          () -> {
            views.add(engine.view());
            engine.apply(4, EngineHarness.stamp(4), delete(9, 10));
            views.add(engine.view());
          });
      views.add(engine.view());

      assertThat(views)
          .map(view -> view.resolve(Filter.ALL, EngineHarness.LATE))
          .containsExactly(IDS, IDS.subList(3, 9), IDS.subList(6, 9));
      assertThat(rig.flush()).isEqualTo(4);
      rig.reopen();
      assertThat(rig.all()).map(PointRecord::id).isEqualTo(IDS.subList(6, 9));
    }
  }

  private static UpdateOperation delete(int from, int to) {
    return new UpdateOperation.DeletePoints(IDS.subList(from, to));
  }

  @Test
  void sharedThreadsLeaveTheirWorkToARunningOperation() {
    var began = new CompletableFuture<Void>();
    var gate = new CompletableFuture<Void>();
    try (var rig = new EngineHarness(folder, CONFIG)) {
      rig.atNextClockRead(() -> {
        began.complete(null);
        gate.join();
      });
      var operation = CompletableFuture.runAsync(() -> rig.apply(upsert()), small);
      began.join();

      rig.engine().configure(CONFIG);
      rig.engine().startIndexing();
      var vacuum = rig.engine().vacuum().toCompletableFuture();

      assertThat(vacuum).isNotDone();
      gate.complete(null);
      operation.join();
      assertThat(vacuum).succeedsWithin(Duration.ofSeconds(30));
    }
  }
}
