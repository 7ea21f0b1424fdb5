package io.sampo.cluster.data.remote.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.routing.TestShards;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.shard.ViewLostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a real shard whose reads each see its current data, as on a peer of 0.5.0. */
class VersionCheckingReaderTest {
  private static final Deadline LATE = Deadline.in("test", Duration.ofDays(1));
  private static final JsonPath RANK = JsonPath.of("rank");
  private static final PointId ID = PointId.num(1);
  private static final Filter ONLY = Filter.must(new Condition.HasId(Set.of(ID))).and(Filter.ALL);
  private static final VectorValue VECTOR = new VectorValue.Dense(new float[2]);

  private static final ShardReadRequest<?> LOAD =
      new ShardReadRequest.LoadContent(
          List.of(ScoredPoint.unscored(ID)), PayloadSelector.ALL, VectorSelector.NONE);

  /** Each kind of step that can find the point, or read it again. */
  private static final List<ShardReadRequest<?>> STEPS =
      List.of(
          ShardReadRequest.Search.bare(
              new ShardVectorSearchRequest("", VECTOR, ONLY, SearchParams.DEFAULT, null, 5)),
          new ShardReadRequest.Scroll(null, 5, ONLY, PayloadSelector.NONE, VectorSelector.NONE),
          new ShardReadRequest.OrderedScrollRead(
              new OrderBy(RANK, OrderBy.Direction.ASC, null),
              5,
              ONLY,
              PayloadSelector.NONE,
              VectorSelector.NONE),
          new ShardReadRequest.Sample(1, ONLY, 5, true),
          new ShardReadRequest.Retrieve(List.of(ID), PayloadSelector.NONE, VectorSelector.NONE),
          new ShardReadRequest.EvaluateFormula(
              new Expression.Constant(1),
              Payload.EMPTY,
              List.of(new ShardReadRequest.Candidate(ID, new float[0])),
              null,
              5));

  private static final List<UpdateOperation> CHANGES =
      List.of(
          upsert(ID),
          new UpdateOperation.SetPayload(
              List.of(ID), Payloads.encode(Map.of("owner", "bob")), null),
          new UpdateOperation.DeletePoints(List.of(ID)));

  private ShardEngine engine;
  private long operation;

  @BeforeEach
  void open(@TempDir Path folder) {
    engine = TestShards.open(folder);
    write(
        new UpdateOperation.CreateFieldIndex(RANK, FieldSchema.of(FieldSchema.FieldType.INTEGER)));
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private static UpdateOperation upsert(PointId id) {
    return new UpdateOperation.Upsert(
        List.of(new Point(id, Map.of("", VECTOR), Payloads.encode(Map.of("rank", 1L)))));
  }

  private void write(UpdateOperation update) {
    operation++;
    engine.apply(operation, new Stamp(new PeerId(7), 1, operation, operation << 16), update);
  }

  /** Returns a reader whose replica applies {@code change} right after its first response. */
  private ShardReader changingAfterFirstResponse(UpdateOperation change) {
    write(upsert(ID));
    var hasChanged = new AtomicBoolean();
    var replica =
        new ShardReader() {
          @Override
          public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
            var response = engine.view().read(request, deadline);
            if (!hasChanged.getAndSet(true)) {
              write(change);
            }
            return response;
          }
        };
    return new VersionCheckingReader(replica, () -> CompletableFuture.completedFuture(operation));
  }

  private static List<?> read(ShardReader reader, ShardReadRequest<?> request) {
    return (List<?>) reader.read(request, LATE).toCompletableFuture().join();
  }

  private static void forEachPairOfSteps(
      BiConsumer<ShardReadRequest<?>, ShardReadRequest<?>> check) {
    for (var first : STEPS) {
      STEPS.forEach(second -> check.accept(first, second));
      check.accept(first, LOAD);
    }
  }

  @Test
  void aSecondStepFailsIfItsPointHasChanged() {
    for (var change : CHANGES) {
      forEachPairOfSteps((first, second) -> {
        var reader = changingAfterFirstResponse(change);
        assertThat(read(reader, first)).hasSize(1);

        assertThatThrownBy(() -> read(reader, second), "%s, %s, %s", first, change, second)
            .hasCauseInstanceOf(ViewLostException.class);
      });
    }
  }

  @Test
  void changesOfOtherPointsFailNoStep() {
    forEachPairOfSteps((first, second) -> {
      var reader = changingAfterFirstResponse(upsert(PointId.num(2)));

      assertThat(read(reader, first)).hasSize(1);
      assertThat(read(reader, second)).hasSize(1);
    });
  }
}
