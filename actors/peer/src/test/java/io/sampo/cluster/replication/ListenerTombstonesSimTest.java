package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ModelledPoints;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A shard with two Active replicas and a Listener purges a tombstone when all may do so. */
class ListenerTombstonesSimTest {
  private static final long SECOND = 1_000_000_000;
  private static final PointId DELETED = PointId.num(1);
  private static final PointId OTHER = PointId.num(2);

  private final SimulatedCluster cluster =
      new SimulatedCluster(new SplittableRandom(1), 3, 1_000, 1, Set.of(), null);
  private final SimulatedPeer first = cluster.peers().getFirst();
  private final SimulatedPeer second = cluster.peers().get(1);
  private final SimulatedPeer listener = cluster.peers().getLast();

  ListenerTombstonesSimTest() {
    ReplicationSimulation.begin(cluster, 3, 1);
    cluster
        .consensus()
        .begin(
            new CatalogCommand.SetReplicaStates(
                SHARD.collection(),
                List.of(SHARD.shard()),
                listener.id(),
                ReplicaState.ACTIVE,
                ReplicaState.LISTENER));
    cluster.pass(SECOND);
  }

  @Test
  void allReplicasPurgeOnceTheRetentionHasPassed() {
    upsert(first, DELETED);
    delete(first);
    keepWriting();
    assertThat(cluster.peers()).allMatch(peer -> points(peer).of(DELETED) != null);

    letAnHourPass();
    keepWriting();
    assertAllHavePurged();
  }

  @Test
  void aListenerThatIsDownHoldsTheTombstonesOfTheDeletionsThatItLacks() {
    upsert(first, DELETED);
    keepWriting();
    listener.crash();
    delete(first);
    letAnHourPass();
    keepWriting();
    assertThat(List.of(first, second)).allMatch(peer -> points(peer).of(DELETED) != null);
    assertThat(hold(first)).contains("peer 3 is down or behind");

    listener.start();
    keepWriting();
    assertAllHavePurged();
    assertThat(hold(first)).isEmpty();
  }

  @Test
  void aListenerKeepsATombstoneUntilItHasTheOlderWriteThatItMissed() {
    cluster.network().cut(first.id(), listener.id());
    upsert(first, DELETED);
    delete(second);
    letAnHourPass();
    var _ = replica(listener).files().purgeTombstones();
    cluster.pass(SECOND / 10);
    assertThat(listener.disk().logged(SHARD).orElseThrow().versionVector().size()).isOne();
    assertThat(points(listener).of(DELETED)).isNotNull();

    cluster.network().heal();
    keepWriting();
    assertAllHavePurged();
  }

  @Test
  void aWriteThatOnlyTheListenerGotNeitherHoldsTombstonesNorRevivesAPoint() {
    // Its leader stamped it, and crashed before any other WAL had it.
    var stamp = new Stamp(first.id(), 1, 1, first.clock().toEpochMilli() << Stamp.COUNTER_BITS);
    var write = new UpdateOperation.Upsert(List.of(new Point(DELETED, Map.of(), Payload.EMPTY)));
    var _ =
        replica(listener)
            .writes()
            .submit(new ReplicaWriteRequest.Copied(stamp, write), true, WriteTerms.NONE);
    cluster.pass(2 * SECOND);
    assertThat(cluster.peers())
        .filteredOn(peer -> peer.has(SHARD, stamp))
        .containsExactly(listener);

    delete(second);
    letAnHourPass();
    keepWriting();
    assertAllHavePurged();
    assertThat(cluster.peers()).allMatch(peer -> peer.has(SHARD, stamp));
  }

  @Test
  void aShardThatIsNoLongerWrittenPurgesOnRequest() {
    upsert(first, DELETED);
    delete(first);
    cluster.pass(6 * SECOND);
    letAnHourPass();
    for (int round = 0; round < 2; round++) {
      cluster.peers().forEach(peer -> replica(peer).files().purgeTombstones());
      cluster.pass(SECOND);
    }
    assertAllHavePurged();
  }

  private void upsert(SimulatedPeer peer, PointId point) {
    peer.upsert(point, _ -> {});
    cluster.pass(SECOND / 10);
  }

  private void delete(SimulatedPeer peer) {
    peer.write(new UpdateOperation.DeletePoints(List.of(DELETED)), () -> {});
    cluster.pass(SECOND / 10);
  }

  /** Lasts for several flushes and checks of anti-entropy. */
  private void keepWriting() {
    for (int i = 0; i < 30; i++) {
      upsert(second, OTHER);
      cluster.pass(SECOND);
    }
  }

  private void letAnHourPass() {
    cluster.peers().forEach(peer -> peer.shiftClock(3_600_000));
  }

  private void assertAllHavePurged() {
    assertThat(first.life().sets.of(SHARD).isListening(listener.id())).isTrue();
    assertThat(cluster.peers())
        .allSatisfy(peer -> assertThat(points(peer).of(DELETED)).as("%s", peer.id()).isNull());
  }

  private static ReplicaHandle replica(SimulatedPeer peer) {
    return peer.life().registry.find(SHARD).orElseThrow();
  }

  private static Optional<String> hold(SimulatedPeer peer) {
    return peer.life().tombstones().hold(SHARD);
  }

  private static ModelledPoints points(SimulatedPeer peer) {
    return peer.disk().stored(SHARD);
  }
}
