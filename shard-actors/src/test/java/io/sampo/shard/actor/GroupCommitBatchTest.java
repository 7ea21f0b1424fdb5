package io.sampo.shard.actor;

import static io.sampo.shard.actor.ReplicaFixture.ACTIVE;
import static io.sampo.shard.actor.ReplicaFixture.ID;
import static io.sampo.shard.actor.ReplicaFixture.copied;
import static io.sampo.shard.actor.ReplicaFixture.update;
import static io.sampo.shard.actor.ReplicaFixture.upsert;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteId;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.Replicator;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupCommitBatchTest {
  private final ReplicaFixture fixture = new ReplicaFixture();
  private final WriteTimestampAssigner clock =
      new WriteTimestampAssigner(ReplicaFixture.SELF, InstantSource.system(), least -> least);

  @Test
  void eachOperationFollowsTheOneBeforeItAndWhatIsKnownIsNone() {
    var group = decide(ACTIVE, List.of(update(upsert(1)), update(copied(1)), update(copied(1))));
    assertThat(group.events()).extracting(ReplicaEvent::operation).containsExactly(2L, 3L);
    assertThat(group.lastOperation()).isEqualTo(3);
  }

  @Test
  void anUpdateIsLoggedWithItsOperationAndVisibleWhenItIsApplied() {
    var first = update(upsert(1));
    var second = update(copied(1));
    var again = update(copied(1));
    decide(ACTIVE, List.of(first, second, again)).logged(fixture.replica.worker());
    assertThat(first.logged()).isCompletedWithValue(2L);
    assertThat(second.logged()).isCompletedWithValue(3L);
    assertThat(again.logged()).isCompletedWithValue(3L);
    assertThat(again.applied()).isNotDone();
    fixture.work();
    assertThat(first.applied()).isCompletedWithValue(2L);
    assertThat(again.applied()).isCompletedWithValue(3L);
    assertThat(again.copies()).isCompletedWithValue(List.of());
  }

  @Test
  void whatIsRejectedFailsAtOnceAndTakesNoNumber() {
    var late = PendingUpdate.of(copied(2), false, WriteTerms.when(() -> false));
    var dead = ACTIVE.after(2, ReplicaState.DEAD);
    var rejected = update(upsert(2));
    var copy = update(copied(1));
    var group = decide(dead, List.of(late, rejected, copy));
    assertThat(late.logged()).isCompletedExceptionally();
    assertThat(rejected.logged()).isCompletedExceptionally();
    assertThat(group.events()).extracting(ReplicaEvent::operation).containsExactly(3L);
    assertThat(group.bytes()).isEqualTo(late.bytes() + rejected.bytes() + copy.bytes());
  }

  @Test
  void onlyNewOperationsAreSentAndEachGetsItsOwnCopies() {
    var sent = new ArrayList<Boolean>();
    var peers = List.of(new PeerId(10), new PeerId(11));
    Replicator copying =
        (replica, operations, await) -> {
          assertThat(replica).isEqualTo(ID);
          assertThat(operations).hasSize(2);
          sent.add(await);
          return peers.stream().map(GroupCommitBatchTest::copyAt).toList();
        };
    var first = update(upsert(1));
    var copy = update(copied(1));
    var local = update(new ReplicaWriteRequest.Local(ReplicaFixture.operation(2)));
    var last = PendingUpdate.of(upsert(2), true, WriteTerms.NONE);
    decide(ACTIVE, List.of(first, copy, local, last)).send(ID, copying);
    assertThat(sent).as("one of them waits").containsExactly(true);
    assertThat(first.copies().join())
        .extracting(RemoteWriteCompletionFutures::peer)
        .containsExactly(peers.getFirst());
    assertThat(last.copies().join())
        .extracting(RemoteWriteCompletionFutures::peer)
        .containsExactly(peers.getLast());
    assertThat(copy.copies()).isCompletedWithValue(List.of());
    assertThat(local.copies()).isCompletedWithValue(List.of());
  }

  @Test
  void nothingIsSentWhereNothingIsNew() {
    var group = decide(ACTIVE, List.of(update(copied(1))));
    group.send(
        ID,
        (_, _, _) -> {
          throw new AssertionError("it is not new");
        });
    assertThat(group.events()).hasSize(1);
  }

  @Test
  void aGroupThatCannotBeLoggedFailsWithWhatWasKnown() {
    var taken = update(copied(1));
    var known = update(copied(1));
    decide(ACTIVE, List.of(taken, known)).fail(new Rejection.Internal("torn"));
    assertThat(taken.logged()).isCompletedExceptionally();
    assertThat(known.logged()).isCompletedExceptionally();
  }

  @Test
  void aRepetitionLogsANoOpAndGetsTheFirstEffect() {
    var first = keyed(1, 1L);
    var repetition = keyed(1, 0L);

    var group = decide(ACTIVE, List.of(first, repetition));

    assertThat(group.events())
        .extracting(event -> ((ReplicaEvent.OperationLogged) event).update())
        .containsExactly(ReplicaFixture.operation(1), ReplicaWriteRequest.NO_OP);
    assertThat(repetition.effect().join().changed()).isEqualTo(1);
  }

  @Test
  void rejectsAnotherUpdateWithTheSameKey() {
    var other = keyed(2, 1L);

    var group = decide(ACTIVE, List.of(keyed(1, 1L), other));

    assertThat(group.events()).hasSize(1);
    assertThat(other.logged().exceptionNow()).hasMessageContaining("already used");
  }

  @Test
  void aRetryIsStampedAfterItsLowerBound() {
    long bound = clock.millis() + 5_000;
    var retry =
        PendingUpdate.of(
            upsert(1), false, new WriteTerms(() -> true, WriteTag.NONE, null, bound, false));

    var logged = (ReplicaEvent.OperationLogged) decide(ACTIVE, List.of(retry)).events().getFirst();

    assertThat(ReplicaStateMachine.millis(logged.stamp().hlt())).isGreaterThanOrEqualTo(bound);
    assertThat(logged.tag()).as("without an archive").isEqualTo(WriteTag.NONE);
  }

  @Test
  void logsTheWallClockTimeOfWritesWhoseStampsAreAhead() {
    long now = clock.millis();

    var group =
        decide(
            ACTIVE,
            List.of(timed(now, 0), timed(now, now + 50), timed(now + 1, 0), timed(now + 51, 0)));

    assertThat(times(group)).containsExactly(0L, now, now + 1, 0L);
  }

  @Test
  void aWriteIsNotTimedBeforeItsPredecessorUnlessTheClockWasSetBack() {
    long now = clock.millis();

    var group =
        decide(ACTIVE, List.of(timed(now, now + 50), timed(now - 5, 0), timed(now - 60_000, 0)));

    assertThat(times(group)).containsExactly(now, now, now - 60_000);
  }

  private static PendingUpdate timed(long wallMillis, long notBeforeMillis) {
    var terms = new WriteTerms(() -> true, WriteTag.NONE, null, notBeforeMillis, true);
    return PendingUpdate.of(upsert(1), false, terms).startedAt(wallMillis);
  }

  private static List<Long> times(GroupCommitBatch group) {
    return group.events().stream()
        .map(event -> ((ReplicaEvent.OperationLogged) event).tag().millis())
        .toList();
  }

  /** Returns an upsert of the point. All have the same idempotency key. */
  private static PendingUpdate keyed(long point, long changed) {
    var id = new WriteId(new RequestId(1, 2, 0, point), List.of(), 0);
    return PendingUpdate.of(
        new ReplicaWriteRequest.Resolved(
            ReplicaFixture.operation(point), new WriteEffect(changed, null, null)),
        false,
        new WriteTerms(() -> true, WriteTag.NONE, id, 0, false));
  }

  private GroupCommitBatch decide(ReplicaFsmState state, List<PendingUpdate> waiting) {
    return GroupCommitBatch.decide(
        state, waiting, clock, new SchemaReconciler(fixture.replica, (_, _) -> Long.MAX_VALUE));
  }

  private static List<RemoteWriteCompletionFutures> copyAt(PeerId peer) {
    var done = CompletableFuture.completedFuture(1L);
    return List.of(new RemoteWriteCompletionFutures(peer, new WriteCompletionFutures(done, done)));
  }
}
