package io.sampo.cluster.data.routing;

import static io.sampo.cluster.control.catalog.ThreeReplicas.OTHER;
import static io.sampo.cluster.control.catalog.ThreeReplicas.SELF;
import static io.sampo.cluster.control.catalog.ThreeReplicas.SHARD;
import static io.sampo.cluster.control.catalog.ThreeReplicas.state;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.membership.StubPeers;
import io.sampo.cluster.data.routing.read.QuorumShardReader;
import io.sampo.cluster.data.routing.replica.Handover;
import io.sampo.cluster.data.routing.replica.NoResponseException;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.cluster.data.routing.write.ReshardingWriteFence;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.runtime.Scheduler;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.replication.CommitVerifier;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardRouterTest {
  private static final ShardWriteRequest NOTHING =
      ShardWriteRequest.Mirrored.of(0, 0, new UpdateOperation.DeleteVectorName("none"));

  private static final UpdateResult WRITTEN = new UpdateResult(7L, UpdateResult.Status.COMPLETED);

  /** A timeout shorter than the default write timeout. */
  private static final Duration SOON = Duration.ofSeconds(4);

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final PeerHealth.Report HUNG =
      PeerHealth.Report.NORMAL.with(PeerHealth.Disk.STALLED);
  private static final ReadOptions OF_ALL =
      new ReadOptions(new Consistency.Level(Consistency.Name.ALL), null, RequestContext.INTERNAL);

  private static final ShardReader UNREACHABLE =
      rejecting(new Rejection.Internal("the peer cannot answer"));
  private static final ShardReader SILENT =
      new StubShardView(_ ->
          CompletableFuture.failedFuture(
              new SilentPeerException(new Rejection.Internal("no heartbeats"))));
  private static final ShardReader GONE =
      rejecting(new Rejection.Precondition("no local replica of shard 0"));
  private static final ShardReader NOT_READY =
      rejecting(new Rejection.ShardUnavailable("the replica is Partial"));
  private static final ShardReader FIVE =
      new StubShardView(_ -> CompletableFuture.completedFuture(5L));

  private final LocalShardReader here = StubLocalReplica.unread("here");
  private volatile ShardReader there = StubLocalReplica.unread("there");
  private final StubLocalReplica own = new StubLocalReplica(here);
  private final Catalog catalog =
      new Catalog(state(1, ACTIVE, ACTIVE, ACTIVE), SystemScheduler.INSTANCE);

  private Function<PeerId, CompletionStage<UpdateResult>> leader =
      _ -> CompletableFuture.completedFuture(WRITTEN);

  private final List<PeerId> handedTo = new ArrayList<>();
  private final List<PeerId> viewed = new CopyOnWriteArrayList<>();
  private final Set<PeerId> ownZone = new HashSet<>();
  private final StubPeers peers = new StubPeers(SELF, PeerHealth.UNKNOWN);
  private final List<ReplicaId> lacking = new CopyOnWriteArrayList<>();
  private final ShardRouter router = router();

  private ShardRouter router() {
    return router(SystemScheduler.INSTANCE);
  }

  private ShardRouter router(Scheduler scheduler) {
    return new ShardRouter(SHARD, dependencies(scheduler));
  }

  private RouterDependencies dependencies(Scheduler scheduler) {
    var replication = StubReplication.of(catalog, SELF, peers);
    var hungReplicas =
        (ReplicaClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicaClient.class},
                (_, _, _) -> new CompletableFuture<>());
    return new RouterDependencies(
        _ -> own.handle(),
        new StubRemoteReplicas(),
        replication.sets(),
        peers,
        ownZone::contains,
        replication.writeLeader(),
        new CommitVerifier(replication.sets(), replication.verifier().replicas(), hungReplicas),
        replication.deactivation(),
        new ReshardingWriteFence(catalog),
        lacking::add,
        scheduler);
  }

  /** A stub of the replicas on other peers. */
  private final class StubRemoteReplicas implements RemoteShardClient {
    @Override
    public CompletionStage<ReplicaStatusAndCounts> stats(PeerId peer, ReplicaId replica) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<WriteVisibilityWatermark> visibility(PeerId peer, ReplicaId replica) {
      throw new UnsupportedOperationException();
    }

    @Override
    public ShardReader view(PeerId peer, ReplicaId replica) {
      viewed.add(peer);
      return there;
    }

    @Override
    public CompletionStage<UpdateResult> write(
        PeerId peer,
        ReplicaId replica,
        ShardWriteRequest write,
        WriteOptions options,
        Handover handover,
        Duration limit,
        Duration maxSilence) {
      handedTo.add(peer);
      return leader.apply(peer);
    }
  }

  /** A stub remote shard view that responds to every read with the result of {@code end}. */
  private record StubShardView(Function<ShardReadRequest<?>, CompletionStage<?>> end)
      implements ShardReader {
    @Override
    @SuppressWarnings("unchecked") // each test stubs a result of the type that it reads
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      return (CompletionStage<A>) end.apply(request);
    }
  }

  private static ShardReader rejecting(Rejection rejection) {
    return new StubShardView(_ -> CompletableFuture.failedFuture(new RejectedException(rejection)));
  }

  /** Returns a view that sends each read to the next of {@code views}, repeating the last one. */
  private static ShardReader inTurn(ShardReader... views) {
    var asked = new AtomicInteger();
    return new StubShardView(request ->
        views[Math.min(asked.getAndIncrement(), views.length - 1)].read(
            request, Deadline.in("Count", PATIENCE)));
  }

  @Test
  void aReadWaitsForAShardThatIsBeingCreated() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ReplicaState.INITIALIZING))));
    there = FIVE;

    var count = patientCount();
    catalog.publish(state(3, Map.of(0, Map.of(2L, ACTIVE))));

    assertThat(count.join()).isEqualTo(5);
  }

  @Test
  void theReplicaHereIsReadFirst() {
    assertThat(router.view()).isSameAs(here);
  }

  /** Returns the peers that two reads go to. Both are rejected, so latency plays no part. */
  private List<Long> twoReads() {
    Stream.of(new PeerId(2), new PeerId(3))
        .filter(peer -> !peers.allows(PeerUse.CALL, peer))
        .forEach(peers::hear);
    there = rejecting(new Rejection.BadInput("not measured"));
    viewed.clear();
    assertThat(patientCount()).isCompletedExceptionally();
    assertThat(patientCount()).isCompletedExceptionally();
    return viewed.stream().map(PeerId::value).toList();
  }

  @Test
  void aPeerInTheOwnZoneIsReadFirstUnlessItWarmsUp() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE, 3L, ACTIVE))));
    ownZone.add(new PeerId(3));
    assertThat(twoReads()).containsExactly(3L, 3L);

    peers.hear(new PeerId(3), PeerHealth.Report.NORMAL.with(PeerHealth.Mode.COLD));
    assertThat(twoReads()).containsExactly(2L, 2L);
  }

  @Test
  void aPeerWhoseDiskHangsIsReadLastButIsReadIfItHasTheLastReplica() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE, 3L, ACTIVE))));
    ownZone.add(new PeerId(3));
    peers.hear(new PeerId(3), HUNG);
    assertThat(twoReads()).containsExactly(2L, 2L);

    catalog.publish(state(3, Map.of(0, Map.of(2L, DEAD, 3L, ACTIVE))));
    assertThat(twoReads()).containsExactly(3L, 3L);
  }

  @Test
  void aPeerThatIsBehindRejectsReadsOfItsOwnReplica() {
    peers.hear(SELF, PeerHealth.Report.NORMAL.with(PeerHealth.Metadata.BEHIND));

    assertThatThrownBy(() -> router.retryingView(ReadOptions.DEFAULT))
        .hasMessageContaining("behind the cluster's metadata");
  }

  @Test
  void aPeerThatIsBehindBecauseOfItsDiskNamesTheDisk() {
    peers.hear(SELF, HUNG.with(PeerHealth.Metadata.BEHIND));

    assertThatThrownBy(() -> router.retryingView(ReadOptions.DEFAULT))
        .hasMessageContaining("the disk of peer 1 hangs");
  }

  @Test
  void aWriteWhoseOnlyLeaderHasAHungDiskIsUnavailable() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE))));
    peers.hear(new PeerId(2), HUNG);
    var lost = new NoResponseException(new Rejection.Internal("peer 2 cannot answer"), false);
    leader = _ -> CompletableFuture.failedFuture(lost);

    var write = router.write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.WEAK, SOON));

    assertThat(write)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .havingCause()
        .isInstanceOfSatisfying(
            RejectedException.class,
            error ->
                assertThat(error.rejection())
                    .isEqualTo(new Rejection.ShardUnavailable("the disk of peer 2 hangs")));
  }

  @Test
  void aShardWithTooFewReplicasForAReadIsReported() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, DEAD))));

    assertThatThrownBy(router::view).hasMessageContaining("enough active replicas");
    assertThat(lacking).containsExactly(SHARD);
  }

  @Test
  void aPeerRecoveringAnotherShardIsReadLast() {
    var serving = Map.of(2L, ACTIVE, 3L, ACTIVE);
    catalog.publish(state(2, Map.of(0, serving, 1, Map.of(2L, DEAD, 3L, ACTIVE))));
    assertThat(twoReads()).containsExactly(3L, 3L);

    catalog.publish(state(3, Map.of(0, serving, 1, serving)));
    assertThat(twoReads()).containsExactlyInAnyOrder(2L, 3L);
  }

  @Test
  void aPartialReadDoesNotWaitForPeersThatAreDown() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    var missing = new MissingShards();

    assertThat(patientCount(ReadOptions.DEFAULT.partial(missing))).isCompletedWithValue(0L);
    assertThat(missing.ids()).containsExactly(0);
    assertThat(viewed).isEmpty();
  }

  @Test
  void aPartialReadSkipsAShardThatCannotMeetItsConsistency() {
    catalog.publish(state(2, ACTIVE, ACTIVE, DEAD));
    var missing = new MissingShards();

    assertThat(patientCount(OF_ALL.partial(missing))).isCompletedWithValue(0L);
    assertThat(missing.ids()).containsExactly(0);
  }

  @Test
  void aReadWaitsForANewReplicaThatDoesNotKnowYetThatItServes() {
    catalog.publish(state(2, ACTIVE, DEAD, DEAD));
    own.arrival = new CompletableFuture<>();

    var read =
        router
            .view()
            .read(new ShardReadRequest.Count(Filter.ALL, true), Deadline.in("Count", PATIENCE))
            .toCompletableFuture();
    assertThat(read).isNotDone();
    own.arrival.complete(null);

    // The read reaches the replica now, and fails because its view is a stub.
    assertThatThrownBy(() -> read.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("1 of 1 read operations failed:\n  read");
  }

  @Test
  void aReplicaThatBeginsToServeWhileARouteIsSoughtIsFound() {
    catalog.publish(state(2, ACTIVE, DEAD, DEAD));
    own.emptyViews = 1;

    assertThat(router.view()).isInstanceOf(QuorumShardReader.class);
  }

  @Test
  void aReadThatComesToAReplicaThatIsGoneLooksForItsWayAgain() {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));
    there = GONE;
    var read = patientCount();
    assertThat(read).isNotDone();

    there = FIVE;

    assertThat(read).succeedsWithin(PATIENCE).isEqualTo(5L);
  }

  /** This peer's catalog shows the second replica as serving, but not yet the first as dropped. */
  @Test
  void aReadThatFindsOneReplicaGoneAndOneNotReadyLooksForItsWayAgain() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    there = inTurn(GONE, NOT_READY, FIVE);

    assertThat(patientCount()).succeedsWithin(PATIENCE).isEqualTo(5L);
  }

  @Test
  void aReadWaitsForAReplicaElsewhereThatIsNotReadyWhereTheOtherIsLost() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    there = inTurn(NOT_READY, UNREACHABLE, FIVE);

    assertThat(patientCount()).succeedsWithin(PATIENCE).isEqualTo(5L);
  }

  @Test
  void aReadOfAllReplicasWaitsForOneThatIsNotReady() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE, 3L, ACTIVE))));
    there = inTurn(FIVE, NOT_READY, FIVE);

    assertThat(patientCount(OF_ALL)).succeedsWithin(PATIENCE).isEqualTo(5L);
  }

  @Test
  void retriesSilentPeersWhenNoOtherReplicaIsLeft() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE, 3L, ACTIVE))));

    there = inTurn(SILENT, SILENT, SILENT, UNREACHABLE, UNREACHABLE, SILENT, FIVE);
    assertThat(patientCount()).succeedsWithin(PATIENCE).isEqualTo(5L);
    there = inTurn(FIVE, SILENT, FIVE);
    assertThat(patientCount(OF_ALL)).succeedsWithin(PATIENCE).isEqualTo(5L);
  }

  @Test
  void stopsRetryingASilentPeerThatRefusesConnections() {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));
    there = inTurn(SILENT, UNREACHABLE, FIVE);

    assertThat(patientCount())
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("cannot answer");
  }

  @Test
  void partialReadSkipsASilentPeer() {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));
    peers.hear(OTHER);
    there = inTurn(SILENT, FIVE);

    assertThat(patientCount(ReadOptions.DEFAULT.partial(new MissingShards())))
        .succeedsWithin(PATIENCE)
        .isEqualTo(0L);
  }

  @Test
  void aReadOfAllReplicasEndsAtOnceWhereOneIsLost() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE, 3L, ACTIVE))));
    there = inTurn(UNREACHABLE, NOT_READY, FIVE);

    assertThat(patientCount(OF_ALL)).isCompletedExceptionally();
  }

  @Test
  void aReadThatNoPeerFinishesBeforeItsDeadlineTimesOut() {
    catalog.publish(state(2, Map.of(0, Map.of(2L, ACTIVE, 3L, ACTIVE))));
    there = UNREACHABLE;
    var expired = Deadline.in("Count", Duration.ofSeconds(-1));

    assertThat(router.view().read(new ShardReadRequest.Count(Filter.ALL, true), expired))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("Timeout");
  }

  /** A replica that cannot compare itself with the others serves after 10 s. */
  @ParameterizedTest
  @CsvSource({"false, 1, 5", "false, 10, 5", "true, 0, 5", "true, 3, 0"})
  void readOutwaitsAReplicaThatIsNotReadyUnlessItMayBePartial(
      boolean isPartial, int readySeconds, long expected) {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));
    peers.hear(OTHER);
    there = NOT_READY;
    var time = new SteppedScheduler();
    var options = ReadOptions.DEFAULT;

    var read = count(router(time), isPartial ? options.partial(new MissingShards()) : options);
    time.pass(readySeconds);
    there = FIVE;
    time.pass(1);

    assertThat(read).isCompletedWithValue(expected);
  }

  @Test
  void aReadThatWaitsInVainTellsWhatEachReplicaSaid() {
    own.caughtUp = false;
    there = UNREACHABLE;
    var time = new SteppedScheduler();

    var read = count(router(time), ReadOptions.DEFAULT);
    time.pass(13);

    assertThat(read)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("3 of 3 read operations failed")
        .withMessageContaining("the replica does not know yet whether it has all writes")
        .withMessageContaining("the peer cannot answer");
  }

  @Test
  void aReadThatFailsElsewhereWaitsForTheReplicaHere() {
    own.caughtUp = false;
    there = UNREACHABLE;
    var read = patientCount();
    assertThat(read).isNotDone();

    own.caughtUp = true;

    // The read reaches the local replica now, and fails because its view is a stub.
    assertThatThrownBy(() -> read.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .hasRootCauseInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void aReadThatFailsElsewhereEndsAtOnceWhereTheReplicaHereIsDead() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    own.caughtUp = false;
    there = UNREACHABLE;

    assertThat(patientCount()).isCompletedExceptionally();
  }

  private CompletableFuture<Long> patientCount() {
    return patientCount(ReadOptions.DEFAULT);
  }

  private CompletableFuture<Long> patientCount(ReadOptions options) {
    return count(router, options);
  }

  private static CompletableFuture<Long> count(ShardRouter router, ReadOptions options) {
    return router
        .retryingView(options)
        .read(new ShardReadRequest.Count(Filter.ALL, true), Deadline.in("Count", PATIENCE))
        .toCompletableFuture();
  }

  /**
   * The catalog decides, because a full disk can prevent the replica from persisting its Dead
   * state.
   */
  @Test
  void aReplicaCommittedAsDeadIsNotRead() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));

    assertThat(router.view()).isNotSameAs(here);
    catalog.publish(state(3, DEAD, DEAD, DEAD));
    assertThatThrownBy(router::view).isInstanceOf(RejectedException.class);
  }

  /** Strong ordering routes writes to the highest peer, regardless of its replica's state. */
  @Test
  void aReplicaThatHasNotHeardYetThatItIsDeadLeadsNoWrite() {
    own.leads = true;
    catalog.publish(state(2, Map.of(0, Map.of(0L, ACTIVE, 1L, DEAD))));

    var written = router.write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.STRONG, null));

    assertThat(written).succeedsWithin(PATIENCE);
    assertThat(handedTo).containsExactly(new PeerId(0));
  }

  @Test
  void aStrongWriteDoesNotDependOnAListenerWithTheHighestId() {
    own.leads = true;
    catalog.publish(state(2, ACTIVE, ACTIVE, LISTENER));

    var written = router.write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.STRONG, null));

    assertThat(written).succeedsWithin(PATIENCE);
    assertThat(handedTo).containsExactly(OTHER);
  }

  @Test
  void aForwardedWriteIsNeverForwardedAgain() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    own.leads = true;

    var write = router.write(NOTHING, WriteOptions.WAIT, handover(0L));

    assertThat(write)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .havingCause()
        .matches(ReplicaNotServingException::matches);
    assertThat(own.operations).isZero();
    assertThat(handedTo).isEmpty();
  }

  private static Optional<Handover> handover(long epoch) {
    return Optional.of(new Handover(new PeerId(0), Long.MAX_VALUE, epoch, null));
  }

  @ParameterizedTest
  @CsvSource({", 4, true", ", 8, false", "30, 8, true", "30, 40, false", "240, 70, false"})
  void writeWaitsForAStartingLeaderWithinItsTimeout(
      @Nullable Long timeoutSeconds, int startSeconds, boolean succeeds) {
    catalog.publish(state(2, Map.of(0, Map.of(1L, ACTIVE))));
    var time = new SteppedScheduler();
    var timeout = timeoutSeconds == null ? null : Duration.ofSeconds(timeoutSeconds);

    var write =
        router(time).write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.WEAK, timeout));
    time.pass(startSeconds);
    own.leads = true;
    time.pass(1);

    assertThat(write.state()).isEqualTo(succeeds ? Future.State.SUCCESS : Future.State.FAILED);
  }

  @ParameterizedTest
  @CsvSource({", true", "4, false"})
  void slowWriteFindsTheSuccessorOfItsLeaderUnlessItHasTimedOut(
      @Nullable Long timeoutSeconds, boolean succeeds) {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));
    var slow = new CompletableFuture<UpdateResult>();
    leader = peer -> peer.equals(OTHER) ? slow : CompletableFuture.completedFuture(WRITTEN);
    var time = new SteppedScheduler();
    var timeout = timeoutSeconds == null ? null : Duration.ofSeconds(timeoutSeconds);

    var write =
        router(time).write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.WEAK, timeout));
    time.pass(7);
    catalog.publish(state(3, DEAD, DEAD, ACTIVE));
    slow.completeExceptionally(
        new RejectedException(new Rejection.ShardUnavailable("deactivated meanwhile")));
    time.pass(1);

    assertThat(write.state()).isEqualTo(succeeds ? Future.State.SUCCESS : Future.State.FAILED);
  }

  @Test
  void writeReturnsToALeaderThatWasNotReadyWhenTheLastOneFails() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    leader =
        _ ->
            switch (handedTo.size()) {
              case 1, 2, 3 -> failedWrite(new Rejection.ShardUnavailable("not ready"));
              case 4 -> failedWrite(new Rejection.Internal("connection refused"));
              default -> CompletableFuture.completedFuture(WRITTEN);
            };

    assertThat(router.write(NOTHING, WriteOptions.WAIT)).succeedsWithin(PATIENCE);
    assertThat(handedTo).extracting(PeerId::value).containsExactly(2L, 3L, 2L, 3L, 2L);
  }

  @Test
  void aLinearizableReadOfAHungReplicaEndsAtItsDeadline() {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));
    peers.hear(OTHER);
    var reader = new LinearizableReader(SHARD, router, dependencies(SystemScheduler.INSTANCE));

    var read =
        reader.read(
            new ShardReadRequest.Count(Filter.ALL, true), Deadline.in("Count", Duration.ZERO));

    assertThat(read).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("timed out");
  }

  @Test
  void aWriteThatTimesOutOnAHungDiskNeverStarts() {
    var write = queueWrite();

    peers.hear(SELF, HUNG);

    assertThat(write).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("hung disk");
    own.disk.complete(null);
    assertThat(own.operations).isZero();
  }

  @Test
  void aWriteOutwaitsItsTimeoutOnASlowDisk() {
    var write = queueWrite();

    own.disk.complete(null);

    assertThat(write).succeedsWithin(PATIENCE);
    assertThat(own.operations).isOne();
  }

  /** Returns a write with a timeout of zero that waits for the disk of the only replica. */
  private CompletionStage<UpdateResult> queueWrite() {
    catalog.publish(state(2, Map.of(0, Map.of(1L, ACTIVE))));
    own.leads = true;
    own.disk = new CompletableFuture<>();
    return router.write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.WEAK, Duration.ZERO));
  }

  @ParameterizedTest
  @CsvSource({"5, 4, true", "5, 6, false", ", 59, true", ", 61, false", "300, 200, true"})
  void aWriteWaitsForAHungDiskUntilItsTimeout(
      @Nullable Long timeoutSeconds, int hungSeconds, boolean succeeds) {
    catalog.publish(state(2, Map.of(0, Map.of(1L, ACTIVE))));
    own.leads = true;
    own.disk = new CompletableFuture<>();
    peers.hear(SELF, HUNG);
    var time = new SteppedScheduler();
    var timeout = timeoutSeconds == null ? null : Duration.ofSeconds(timeoutSeconds);

    var write =
        router(time).write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.WEAK, timeout));
    time.pass(hungSeconds);
    own.disk.complete(null); // the disk still counts as hung for some seconds

    assertThat(write.state()).isEqualTo(succeeds ? Future.State.SUCCESS : Future.State.FAILED);
    assertThat(own.operations).isEqualTo(succeeds ? 1 : 0);
  }

  @Test
  void aWriteThatHasTimedOutOnOneLeaderTriesNoOther() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    var hung = new CompletableFuture<UpdateResult>();
    leader = _ -> hung;
    var time = new SteppedScheduler();

    var write =
        router(time).write(NOTHING, new WriteOptions(true, WriteOptions.Ordering.WEAK, SOON));
    time.pass(5);
    hung.completeExceptionally(new RejectedException(new Rejection.Timeout("Update", SOON)));

    assertThat(write).isCompletedExceptionally();
    assertThat(handedTo).hasSize(1);
  }

  private static CompletionStage<UpdateResult> failedWrite(Rejection rejection) {
    return CompletableFuture.failedFuture(new RejectedException(rejection));
  }

  /** Runs its tasks once per second of virtual time, whatever their delays. */
  private static final class SteppedScheduler implements Scheduler {
    private final List<Runnable> tasks = new ArrayList<>();
    private long nanos;

    void pass(int seconds) {
      for (int i = 0; i < seconds; i++) {
        nanos += TimeUnit.SECONDS.toNanos(1);
        var due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
      }
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      execute(task);
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }

  @Test
  void aWriteGoesPastAFullLeaderAndFailsWithItsErrorOnlyIfNoOtherIsUp() {
    catalog.publish(state(2, DEAD, ACTIVE, ACTIVE));
    var full = new RejectedException(new Rejection.InsufficientStorage("full"));
    leader =
        peer ->
            peer.equals(OTHER)
                ? CompletableFuture.failedFuture(full)
                : CompletableFuture.completedFuture(WRITTEN);
    peers.hear(OTHER);
    assertThat(router.write(NOTHING, WriteOptions.WAIT))
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCause(full);
    assertThat(handedTo).containsExactly(OTHER);

    var third = new PeerId(3);
    peers.hear(third);

    assertThat(router.write(NOTHING, WriteOptions.WAIT))
        .succeedsWithin(PATIENCE)
        .isEqualTo(WRITTEN);
    assertThat(handedTo).containsExactly(OTHER, OTHER, third);
  }

  @Test
  void aWriteIsForwardedToTheLeader() {
    catalog.publish(state(2, DEAD, ACTIVE, DEAD));

    assertThat(router.write(NOTHING, WriteOptions.WAIT))
        .succeedsWithin(Duration.ofSeconds(20))
        .isEqualTo(WRITTEN);
    assertThat(handedTo).containsExactly(OTHER);
  }
}
