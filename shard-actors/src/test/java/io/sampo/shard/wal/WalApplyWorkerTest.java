package io.sampo.shard.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.actor.RecordingEngine;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class WalApplyWorkerTest {
  private static final int MANY = (int) PendingUpdate.MAX_SMALL_BYTES / Long.BYTES;

  private final Queue<Runnable> small = new ArrayDeque<>();
  private final Queue<Runnable> bulk = new ArrayDeque<>();
  private WalApplyWorker worker = worker(small::add, bulk::add);
  private long logged;

  private static WalApplyWorker worker(Executor small, Executor bulk) {
    return new WalApplyWorker(
        new RecordingEngine(),
        new WalApplyWorker.Setup(Path.of("shard"), small, bulk, bulk, _ -> {}));
  }

  private static UpdateOperation delete(int points) {
    return new UpdateOperation.DeletePoints(
        LongStream.range(0, points).<PointId>mapToObj(PointId::num).toList());
  }

  private static PendingUpdate conditional(@Nullable UpdateOperation bound) {
    var draft =
        new ReplicaWriteRequest.Conditional(
            (_, _) -> new ReplicaWriteRequest.Resolved(delete(1)), bound, null);
    return PendingUpdate.of(draft, true, WriteTerms.NONE);
  }

  private CompletableFuture<Long> apply(UpdateOperation operation) {
    logged++;
    var update =
        PendingUpdate.of(new ReplicaWriteRequest.Resolved(operation), true, WriteTerms.NONE);
    worker.apply(
        new OperationLogged(logged, new Stamp(new PeerId(1), 1, logged, logged), operation),
        update);
    return update.applied();
  }

  @Test
  void aLargeUpdateMovesItselfAndAllAfterItToTheBulkExecutor() {
    var first = apply(delete(1));
    var second = apply(delete(1));
    var large = apply(delete(MANY));
    var last = apply(delete(1));

    assertThat(bulk).isEmpty();
    small.remove().run();
    assertThat(List.of(first, second)).allMatch(CompletableFuture::isDone);
    assertThat(List.of(large, last)).noneMatch(CompletableFuture::isDone);

    bulk.remove().run();
    assertThat(last).isCompletedWithValue(4L);
    assertThat(small).isEmpty();
  }

  @Test
  void updatesBehindASlowSmallOneMoveToTheBulkExecutor() {
    var chained = new ChainedExecutor("chained", 1);
    var moved = new CompletableFuture<Runnable>();
    worker = worker(chained, moved::complete);
    var queued = new CompletableFuture<Void>();
    worker.resolveAfterPending(
        List.of(conditional(delete(1))),
        _ -> false,
        () -> {
          queued.join();
          ChainedExecutor.vacate();
        });
    var next = apply(delete(1));
    queued.complete(null);

    assertThat(moved).succeedsWithin(Duration.ofMinutes(1));
    assertThat(next).isNotDone();
    moved.join().run();
    assertThat(next).isDone();
    chained.shutdown();
  }

  @Test
  void theReplayOfALargeOperationLeavesTheActorsPlaceToOthers() {
    var actors = new ChainedExecutor("actors", 1);
    var handed = new CompletableFuture<Runnable>();
    worker = worker(small::add, handed::complete);
    var backlog = new WriteBackpressure(MemoryBudget.unlimited(), SystemScheduler.INSTANCE);
    var event = new OperationLogged(1, new Stamp(new PeerId(1), 1, 1, 1), delete(MANY));

    var replay =
        CompletableFuture.runAsync(() -> worker.replay(event, new UUID(1, 1), backlog), actors);

    assertThat(CompletableFuture.runAsync(() -> {}, actors)).succeedsWithin(Duration.ofMinutes(1));
    assertThat(replay).isNotDone();
    handed.join().run();
    assertThat(replay).succeedsWithin(Duration.ofMinutes(1));
    actors.shutdown();
  }

  @Test
  void aChangeOfTheSchemaIsNotSmall() {
    apply(new UpdateOperation.DeleteFieldIndex(JsonPath.parse("color").orElseThrow()));

    assertThat(bulk).hasSize(1);
  }

  @Test
  void conditionsAreSmallOnlyIfAllListFewPoints() {
    worker.resolveAfterPending(List.of(conditional(delete(1))), _ -> false, () -> {});
    small.remove().run();

    for (var other : List.of(conditional(null), conditional(delete(MANY)))) {
      worker.resolveAfterPending(List.of(conditional(delete(1)), other), _ -> false, () -> {});
      assertThat(small).isEmpty();
      bulk.remove().run();
    }
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void whatATaskHasStartedDoesNotWaitForTheNextTask() {
    var chained = new ChainedExecutor("chained", 2);
    worker = worker(chained, bulk::add);
    var queued = new CompletableFuture<Void>();
    var followUp = new CompletableFuture<Void>();
    var updates = List.of(conditional(delete(1)));

    worker.resolveAfterPending(
        updates,
        _ -> false,
        () -> {
          queued.join();
          chained.execute(() -> followUp.complete(null));
        });
    worker.resolveAfterPending(updates, _ -> false, followUp::join);
    var last = apply(delete(1));
    queued.complete(null);

    assertThat(last.join()).isEqualTo(1);
    chained.shutdown();
  }
}
