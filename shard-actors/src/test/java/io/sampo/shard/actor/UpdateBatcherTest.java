package io.sampo.shard.actor;

import static io.sampo.shard.actor.ReplicaFixture.copied;
import static io.sampo.shard.actor.ReplicaFixture.operation;
import static io.sampo.shard.actor.ReplicaFixture.update;
import static io.sampo.shard.actor.ReplicaFixture.upsert;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UpdateBatcherTest {
  private static final UpdateOperation.DeletePoints MANY =
      new UpdateOperation.DeletePoints(
          LongStream.range(0, 1_500_000).<PointId>mapToObj(PointId::num).toList());

  private final ReplicaFixture fixture = new ReplicaFixture();
  private final UpdateQueue queue = fixture.replica.queue();
  private final AtomicInteger wakes = new AtomicInteger();
  private final ArrayDeque<UpdateBatcher.Resolution> resolutions = new ArrayDeque<>();
  private long availableBytes = Long.MAX_VALUE;
  private final UpdateBatcher drain =
      new UpdateBatcher(
          fixture.replica,
          (_, _) -> availableBytes,
          InstantSource.fixed(Instant.EPOCH),
          wakes::incrementAndGet,
          resolutions::add);

  @Test
  void nothingIsGivenWhileAConditionalUpdateIsResolved() {
    var conditional = offer(new ReplicaWriteRequest.Conditional((_, _) -> upsert(7)));
    var later = offer(upsert(1));
    assertThat(drain.next()).isEmpty();
    assertThat(drain.next()).isEmpty();
    assertThat(resolutions).as("the worker has not come to it").isEmpty();
    fixture.work();

    var resolved = drain.resolved(resolutions.removeFirst());
    assertThat(resolved).extracting(PendingUpdate::draft).containsExactly(upsert(7));
    assertThat(resolved.getFirst().logged()).isSameAs(conditional.logged());
    assertThat(drain.next()).containsExactly(started(later));
  }

  @Test
  void conditionsOnDifferentPointsShareAGroupCommit() {
    offer(conditionOn(1));
    offer(upsert(1));
    offer(conditionOn(2));
    offer(upsert(3));
    offer(conditionOn(3));
    offer(conditionOn(4));
    offer(conditionOn(4));

    assertThat(resolveNext()).containsExactly(upsert(1), upsert(1), upsert(2), upsert(3));
    assertThat(resolveNext()).containsExactly(upsert(3), upsert(4));
    assertThat(resolveNext()).containsExactly(upsert(4));
  }

  @Test
  void updatesThatListNoPointsStayApartFromConditions() {
    var reset = new ReplicaWriteRequest.Local(new UpdateOperation.Reset());
    offer(conditionOn(1));
    offer(new ReplicaWriteRequest.Conditional((_, _) -> upsert(2)));
    offer(conditionOn(3));
    offer(reset);
    offer(conditionOn(4));

    assertThat(resolveNext()).containsExactly(upsert(1));
    assertThat(resolveNext()).containsExactly(upsert(2));
    assertThat(resolveNext()).containsExactly(upsert(3));
    assertThat(drain.next()).extracting(PendingUpdate::draft).containsExactly(reset);
  }

  @Test
  void aFailedConditionLeavesTheRestOfItsGroup() {
    offer(conditionOn(1));
    var bad =
        offer(
            new ReplicaWriteRequest.Conditional(
                (_, _) -> {
                  throw new IllegalArgumentException("no");
                },
                operation(2),
                null));
    offer(conditionOn(3));

    assertThat(resolveNext()).containsExactly(upsert(1), upsert(3));
    assertThat(bad.logged().exceptionNow()).hasMessage("no");
  }

  private static ReplicaWriteRequest conditionOn(int id) {
    return new ReplicaWriteRequest.Conditional((_, _) -> upsert(id), operation(id), null);
  }

  private List<ReplicaWriteRequest> resolveNext() {
    assertThat(drain.next()).isEmpty();
    fixture.work();
    return drain.resolved(resolutions.removeFirst()).stream().map(PendingUpdate::draft).toList();
  }

  @Test
  void aFilterThatMatchesVeryManyPointsIsLoggedInChunksWithNothingBetween() {
    var whole =
        offer(
            new ReplicaWriteRequest.Conditional((_, _) -> new ReplicaWriteRequest.Resolved(MANY)));
    var later = offer(upsert(1));
    assertThat(drain.next()).isEmpty();
    fixture.work();

    var ids = new ArrayList<PointId>();
    var chunks = new ArrayList<PendingUpdate>();
    for (var group = drain.resolved(resolutions.removeFirst());
        !group.equals(List.of(started(later)));
        group = drain.next()) {
      var chunk = group.getFirst();
      assertThat(group).hasSize(1);
      assertThat(chunk.bytes()).isLessThanOrEqualTo(UpdateQueue.MAX_GROUP_BYTES);
      assertThat(whole.logged()).isNotDone();
      ids.addAll(
          ((UpdateOperation.DeletePoints) ((ReplicaWriteRequest.Resolved) chunk.draft()).update())
              .ids());
      chunks.add(chunk);
      chunk.copies().complete(List.of(copyAt(2, chunks.size()), copyAt(2 + chunks.size(), 1)));
      chunk.logged().complete(10L + chunks.size());
      chunk.applied().complete(10L + chunks.size());
      drain.wakeIfPending();
    }
    assertThat(ids).isEqualTo(MANY.ids());
    assertThat(whole.logged()).isCompletedWithValue(10L + chunks.size());
    assertThat(whole.applied()).isCompletedWithValue(10L + chunks.size());
    assertThat(whole.copies().join())
        .as("one replica got all of them")
        .singleElement()
        .satisfies(copy -> {
          assertThat(copy.peer()).isEqualTo(new PeerId(2));
          assertThat(copy.progress().logged().toCompletableFuture())
              .isCompletedWithValue((long) chunks.size());
        });
  }

  @Test
  void afterAChunkThatFailedNoneBegins() {
    var whole = offer(new ReplicaWriteRequest.Resolved(MANY));
    var first = drain.next().getFirst();
    first.fail(new IllegalStateException("torn"));
    var second = drain.next().getFirst();
    assertThat(second.terms().mayBegin().getAsBoolean()).isFalse();

    drain.abort(new Rejection.Internal("the end"));
    second.fail(new IllegalStateException("too late"));
    assertThat(drain.next()).isEmpty();
    assertThat(whole.copies()).isCompletedWithValue(List.of());
    assertThat(whole.logged()).isCompletedExceptionally();
    assertThat(whole.logged().exceptionNow()).hasMessage("torn");
  }

  @Test
  void anUpdateThatNoLogCouldHoldIsRejectedByItsSize() {
    var update = ReplicaFixture.large(UpdateQueue.MAX_BYTES + 1);
    assertThat(queue.offer(update)).isFalse();
    assertThat(update.logged().exceptionNow()).hasMessageContaining("more than 256: send it in");
  }

  @Test
  void whatTheQueueTakesFitsOneWriteOfTheLog() {
    var log = ConfigFactory.load().getConfig("sampo.journal");
    assertThat(log.getMemorySize("max-write-bytes").toBytes())
        .isGreaterThanOrEqualTo(UpdateQueue.MAX_BYTES);
  }

  private static RemoteWriteCompletionFutures copyAt(int peer, long operation) {
    var done = CompletableFuture.completedFuture(operation);
    return new RemoteWriteCompletionFutures(
        new PeerId(peer), new WriteCompletionFutures(done, done));
  }

  @Test
  void anUpdateThatCannotBeResolvedFailsAndTheNextIsGiven() {
    var cause = new IllegalArgumentException("no");
    var bad =
        offer(
            new ReplicaWriteRequest.Conditional((_, _) -> {
              throw cause;
            }));
    var later = offer(upsert(1));
    assertThat(drain.next()).isEmpty();
    fixture.work();
    assertThat(drain.resolved(resolutions.removeFirst())).containsExactly(started(later));
    assertThat(bad.logged().exceptionNow()).isSameAs(cause);
  }

  @Test
  void aRestartedActorDoesNotWaitForAnEarlierResolution() {
    offer(new ReplicaWriteRequest.Conditional((_, _) -> upsert(7)));
    var later = offer(upsert(1));
    assertThat(drain.next()).isEmpty();
    drain.begin();
    assertThat(drain.next()).containsExactly(started(later));
  }

  @Test
  void noChunkIsGivenWhileTheWorkerIsBehindAndTheActorIsWokenWhenItIsNot() {
    var stamp = new Stamp(new PeerId(1), 1, 1, 1);
    fixture
        .replica
        .worker()
        .apply(
            new OperationLogged(1, stamp, operation(1)),
            ReplicaFixture.large(WalApplyWorker.MAX_BACKLOG_BYTES));
    offer(new ReplicaWriteRequest.Resolved(MANY));
    assertThat(drain.next()).hasSize(1);
    assertThat(drain.next()).isEmpty();
    assertThat(wakes).hasValue(0);
    fixture.work();
    assertThat(wakes).hasValue(1);
    assertThat(drain.next()).hasSize(1);
  }

  @Test
  void whatTheDiskHasNoRoomForIsRejectedAndTheRestIsLookedAtAgain() {
    var first = offer(new ReplicaWriteRequest.Conditional((_, _) -> upsert(1)));
    var second = offer(upsert(2));
    assertThat(drain.next()).isEmpty();
    fixture.work();
    availableBytes = 0;
    assertThat(drain.resolved(resolutions.removeFirst())).isEmpty();
    assertThat(first.logged()).isCompletedExceptionally();
    assertThat(wakes).as("the second waits").hasValue(1);
    assertThat(drain.next()).isEmpty();
    assertThat(second.logged()).isCompletedExceptionally();
    assertThat(wakes).as("none waits").hasValue(1);
    assertThat(fixture.lacking).as("nobody else has them").isEmpty();
  }

  @Test
  void aPayloadThatWouldFillTheDiskForAllItsPointsIsNotLogged() {
    var payload = new Payload(new byte[1 << 20]);
    var update =
        offer(
            new ReplicaWriteRequest.Resolved(
                new UpdateOperation.OverwritePayload(MANY.ids().subList(0, 1000), payload)));
    availableBytes = 100 << 20;
    assertThat(drain.next()).isEmpty();
    assertThat(update.logged().exceptionNow()).hasMessageContaining("no disk space");
  }

  @Test
  void aReplicaThatRejectsAReplicatedWriteIsMarkedAsMissingIt() {
    var copy = offer(copied(1));
    availableBytes = copy.bytes() - 1;
    var lackingWhenTold = copy.logged().handle((_, _) -> fixture.lacking.size());
    assertThat(drain.next()).isEmpty();
    assertThat(lackingWhenTold).isCompletedWithValue(1);

    availableBytes = copy.bytes();
    var next = offer(copied(1));
    assertThat(drain.next()).isEqualTo(List.of(started(next)));
  }

  private static PendingUpdate started(PendingUpdate update) {
    return update.startedAt(Instant.EPOCH.toEpochMilli());
  }

  private PendingUpdate offer(ReplicaWriteRequest draft) {
    var update = update(draft);
    queue.offer(update);
    return update;
  }

  @Test
  void onlyUnappliedUpdatesArePending() {
    var worker = fixture.replica.worker();
    var update = ReplicaFixture.update(upsert(1));
    var whenApplied = update.applied().thenApply(_ -> fixture.replica.stats().pendingUpdates());
    worker.runAfterPending(() -> {});
    assertThat(fixture.replica.stats().pendingUpdates()).isZero();

    worker.apply(new OperationLogged(1, new Stamp(new PeerId(1), 1, 1, 1), operation(1)), update);
    assertThat(fixture.replica.stats().pendingUpdates()).isOne();
    fixture.work();

    assertThat(whenApplied).isCompletedWithValue(0);
  }
}
