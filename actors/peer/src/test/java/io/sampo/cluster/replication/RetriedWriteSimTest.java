package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.schema.CollectionSetting;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes whose first attempt runs on a leader that is being replaced. */
class RetriedWriteSimTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final PointId POINT = PointId.num(1);

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(random, 3, 1_000, 1, Set.of(), null);

  @Test
  void writesRunOnceAndInOrderWhileTheOnlyReplicaMoves() {
    ReplicationSimulation.begin(cluster, 1, 1);
    var clients = new SimulatedShardClients(cluster, random);
    var contests = new PointContests(cluster, random);
    cluster
        .consensus()
        .onStage(stage -> {
          for (int i = 0; stage == TransferStage.FINISHING && i < 12; i++) {
            cluster.time().after(i * MILLI, clients::write);
            cluster.time().after(i * MILLI, contests::start);
          }
        });

    for (int move = 0; move < 3; move++) {
      clients.ask(
          new CatalogCommand.StartTransfer(
              SHARD.collection(),
              SHARD.shard(),
              cluster.peers().get(move).id(),
              cluster.peers().get((move + 1) % 3).id(),
              false,
              TransferMethod.SNAPSHOT));
      cluster.pass(7 * SECOND);
    }

    var healing = new ConvergenceCheck(cluster);
    healing.await();
    contests.check(healing.points(SHARD).matching(Filter.ALL));
    assertThat(contests.checked()).isEqualTo(36);
  }

  /** Some messages are slow, and a repetition's no-op can overtake the write that it stands for. */
  @Test
  void aRepeatedKeyIsAcknowledgedOnlyWhenAllReplicasHaveTheWrite() {
    ReplicationSimulation.begin(cluster, 3, 1);
    var responses = new ArrayList<CompletableFuture<Boolean>>();
    for (int id = 0; id < 40; id++) {
      var point = PointId.num(id);
      var options = UpdateFixtures.withKey(UpdateFixtures.WAIT, "key-" + id);
      for (var entry : cluster.peers()) {
        responses.add(
            send(entry, upsert(point, UpdateMode.UPSERT), options)
                .thenApply(_ ->
                    cluster.peers().stream()
                        .allMatch(
                            peer -> peer.disk().points(SHARD).orElseThrow().containsKey(point))));
      }
      cluster.pass(50 * MILLI);
    }
    cluster.pass(3 * SECOND);

    assertThat(responses).allMatch(response -> response.getNow(false));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aRetriedEditOfAMissingPointIsNotReportedAsCompleted(int leader) {
    ReplicationSimulation.begin(cluster, 2, 1);
    var entry = cluster.peers().getLast();
    var responses = new ArrayList<CompletableFuture<UpdateResult>>();
    for (int id = 0; id < 100; id++) {
      var edit =
          new UpdateRequest.SetPayload(
              Payload.EMPTY, new PointSelector.Ids(List.of(PointId.num(id))), null, null);
      responses.add(send(entry, edit, UpdateFixtures.WAIT));
      cluster.pass(MILLI / 2);
    }
    cluster.peers().get(leader).crash();
    cluster.pass(10 * SECOND);

    assertThat(responses)
        .allSatisfy(response ->
            assertThat(response)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("No point with id"));
  }

  @Test
  void aDeposedLeadersClaimIsNeverReportedAsWon() {
    ReplicationSimulation.begin(cluster, 3, 1);
    var deposed = cluster.peers().getLast();
    var other = cluster.peers().getFirst();
    var strong = UpdateFixtures.options(true, Ordering.STRONG);
    var _ = send(deposed, insert(PointId.num(0)), strong);
    cluster.pass(SECOND);

    cluster.isolate(deposed);
    var first = send(deposed, insert(POINT), UpdateFixtures.withKey(strong, "key"));
    cluster.pass(4 * SECOND);
    var winner = send(other, insert(POINT), UpdateFixtures.WAIT);
    cluster.pass(4 * SECOND);
    cluster.network().heal();
    new ConvergenceCheck(cluster).await();
    var repeated = send(other, insert(POINT), UpdateFixtures.withKey(strong, "key"));
    cluster.pass(2 * SECOND);

    assertThat(first).isCompletedExceptionally();
    assertThat(winner.getNow(null).changed()).isOne();
    assertThat(repeated)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("its result is unknown");
  }

  @Test
  void aRestartedLeaderDoesNotStartAFailedWriteOfAPeerWhoseClockItDoesNotKnow() {
    var skewed = new SimulatedCluster(random, 3, 1_000, 60_000, Set.of(), null);
    var leader = skewed.peers().getFirst();
    var entry =
        skewed.peers().stream().max(Comparator.comparing(SimulatedPeer::clock)).orElseThrow();
    assertThat(entry.clock()).isAfter(leader.clock().plusSeconds(10));
    ReplicationSimulation.begin(skewed, 1, 1);
    leader.crash();
    skewed.network().cut(entry.id(), leader.id());
    leader.start();
    var responses = new ArrayList<CompletableFuture<UpdateResult>>();
    for (int id = 0; id < 10; id++) {
      responses.add(send(entry, upsert(PointId.num(id), UpdateMode.UPSERT), UpdateFixtures.WAIT));
    }
    skewed.pass(7 * SECOND);
    assertThat(responses).allMatch(CompletableFuture::isCompletedExceptionally);

    skewed.network().heal();
    skewed.pass(2 * SECOND);

    assertThat(leader.disk().points(SHARD).orElseThrow()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void aRepeatedKeyOverridesAFirstAttemptFromAFastClock(int seed) {
    var skewed = new SimulatedCluster(new SplittableRandom(seed), 3, 1_000, 15_000, Set.of(), null);
    var byClock =
        skewed.peers().stream().sorted(Comparator.comparing(SimulatedPeer::clock)).toList();
    var fast = byClock.getLast();
    var other = byClock.getFirst();
    ReplicationSimulation.begin(skewed, 3, 1);
    var _ = send(fast, insert(PointId.num(0)), UpdateFixtures.WAIT);
    skewed.pass(16 * SECOND);
    var keyed = UpdateFixtures.withKey(UpdateFixtures.WAIT, "key");

    skewed.isolate(fast);
    skewed.pass(2 * SECOND);
    var _ = send(fast, upsert(POINT, UpdateMode.UPSERT), keyed);
    skewed.pass(SECOND / 10);
    var repeated = send(other, upsert(POINT, UpdateMode.UPSERT), keyed);
    var deleted =
        repeated.thenCompose(_ ->
            send(
                other,
                new UpdateRequest.Delete(new PointSelector.Ids(List.of(POINT)), null),
                UpdateFixtures.WAIT));
    skewed.pass(8 * SECOND);
    skewed.network().heal();
    var healing = new ConvergenceCheck(skewed);
    healing.await();

    assertThat(deleted).isCompleted();
    assertThat(healing.points(SHARD).alive()).doesNotContainKey(POINT);
  }

  @Test
  void aRetryThatFindsTooFewReplicasAdmitsThatTheWriteMayHaveRun() {
    ReplicationSimulation.begin(cluster, 2, 1, Map.of(CollectionSetting.MIN_IN_SYNC.key(), 2L));
    var leader = cluster.peers().getFirst();
    var entry = cluster.peers().getLast();
    cluster.network().cut(leader.id(), cluster.peers().get(1).id());
    cluster.network().cut(leader.id(), entry.id());
    cluster.pass(1_200 * MILLI);

    var response = send(entry, upsert(POINT, UpdateMode.UPSERT), UpdateFixtures.WAIT);
    cluster.pass(8 * SECOND);

    assertThat(leader.disk().points(SHARD).orElseThrow()).containsKey(POINT);
    assertThat(response)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("may still take effect");
  }

  @Test
  void tooFewLiveReplicasRejectAWriteBeforeAnyIsDead() {
    ReplicationSimulation.begin(cluster, 2, 1, Map.of(CollectionSetting.MIN_IN_SYNC.key(), 2L));
    cluster.peers().get(1).crash();
    cluster.pass(4 * SECOND);

    var response =
        send(cluster.peers().getFirst(), upsert(POINT, UpdateMode.UPSERT), UpdateFixtures.WAIT);
    cluster.pass(12 * SECOND);

    assertThat(response)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("has fewer than sampo_min_in_sync");
  }

  @Test
  void aStrongLeaderStaysActiveWhenAnotherReplicaFails() {
    ReplicationSimulation.begin(cluster, 3, 3);
    var strong = UpdateFixtures.options(true, WriteOptions.Ordering.STRONG);
    var entry = cluster.peers().getFirst();
    var leader = cluster.peers().getLast();
    var _ = send(entry, upsert(POINT, UpdateMode.UPSERT), strong);
    cluster.pass(SECOND);
    cluster.peers().get(1).crash();

    var response = send(entry, upsert(POINT, UpdateMode.UPSERT), strong);
    var dead = new ArrayList<Long>();
    cluster
        .consensus()
        .listen(event -> {
          if (event instanceof CatalogEvent.ReplicaStateSet set
              && set.state() == ReplicaState.DEAD) {
            dead.add(set.peer());
          }
        });
    cluster.pass(12 * SECOND);

    assertThat(response).isCompletedExceptionally();
    assertThat(dead).isNotEmpty().doesNotContain(leader.id().value());
  }

  @Test
  void aWriteToASilentLeaderEndsWhenTheClockIsSetBack() {
    ReplicationSimulation.begin(cluster, 3, 1);
    var entry = cluster.peers().getFirst();
    var strong = UpdateFixtures.options(true, WriteOptions.Ordering.STRONG);
    cluster.isolate(cluster.peers().getLast());

    var response = send(entry, upsert(POINT, UpdateMode.UPSERT), strong);
    cluster.pass(100 * MILLI);
    entry.shiftClock(-3_600_000);
    cluster.pass(12 * SECOND);

    assertThat(response).isDone();
  }

  @Test
  void linearizableReadsContinueBelowTheMinimumOfReplicas() {
    ReplicationSimulation.begin(
        cluster,
        2,
        1,
        Map.of(
            CollectionSetting.MIN_IN_SYNC.key(),
            2L,
            CollectionSetting.CONSISTENCY.key(),
            "linearizable"));
    var survivor = cluster.peers().getFirst();
    var _ = send(survivor, insert(POINT), UpdateFixtures.WAIT);
    cluster.pass(SECOND);
    cluster.peers().get(1).crash();
    cluster.pass(4 * SECOND);

    var found = survivor.life().retrieve(POINT).toCompletableFuture();
    cluster.pass(8 * SECOND);

    assertThat(found.getNow(List.of())).hasSize(1);
  }

  private static UpdateRequest insert(PointId id) {
    return upsert(id, UpdateMode.INSERT_ONLY);
  }

  private static UpdateRequest upsert(PointId id, UpdateMode mode) {
    return new UpdateRequest.Upsert(
        List.of(new Point(id, Map.of(), Payload.EMPTY)), mode, null, null);
  }

  private static CompletableFuture<UpdateResult> send(
      SimulatedPeer entry, UpdateRequest request, UpdateOptions options) {
    return entry.life().write(request, options).toCompletableFuture();
  }
}
