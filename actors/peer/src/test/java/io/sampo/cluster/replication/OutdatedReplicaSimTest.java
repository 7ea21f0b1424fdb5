package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.transfer.model.TransferMethod;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Replicas that return with data from before a restore, or from an old copy of their volume. */
class OutdatedReplicaSimTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void anIsolatedReplicaDoesNotUndoARestore() {
    restoreWithoutOnePeer(Set.of());
    assertThatThrownBy(() -> restoreWithoutOnePeer(Set.of(SafetyMechanism.INCARNATION)))
        .hasMessageContaining("RestoreStays");
  }

  /** The isolated replica is still Active when the restore begins, as no write has missed it. */
  private static void restoreWithoutOnePeer(Set<SafetyMechanism> lacking) {
    var random = new SplittableRandom(1);
    var cluster =
        new SimulatedCluster(random, 3, 1_000, 1, SafetyMechanism.andMajority(lacking), null);
    var restore = new SimulatedRestore(cluster, random);
    var isolated = cluster.peers().getFirst();
    ReplicationSimulation.begin(cluster, 2, 1);
    cluster.isolate(isolated);
    cluster.pass(4 * SECOND);
    isolated.upsert(SimulatedRestore.ids(false).getFirst(), _ -> {});
    cluster.pass(2 * SECOND);

    restore.attempt(cluster.peers().getLast());
    cluster.pass(5 * SECOND);
    cluster.network().heal();

    var healing = new ConvergenceCheck(cluster);
    healing.await();
    assertThat(restore.isComplete()).isTrue();
    restore.check(healing.points(SHARD));
  }

  @Test
  void aVolumeFromWhenItsReplicaWasTheOnlyOneCatchesUpBeforeItServes() {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, Set.of(), null);
    var clients = new SimulatedShardClients(cluster, random);
    var peer = cluster.peers().getFirst();
    var point = PointId.num(1);
    ReplicationSimulation.begin(cluster, 1, 1);
    var copy = peer.copyVolume();
    clients.ask(
        new CatalogCommand.StartTransfer(
            SHARD.collection(),
            SHARD.shard(),
            peer.id(),
            new PeerId(2),
            true,
            TransferMethod.SNAPSHOT));
    cluster.pass(4 * SECOND);
    peer.upsert(point, _ -> {});
    cluster.pass(SECOND);

    peer.startFrom(copy);
    while (peer.knows().index() < cluster.consensus().latest().index()) {
      cluster.pass(SECOND / 100);
    }
    cluster.pass(SECOND);

    assertThat(peer.life().replicas.readable(SHARD).orElseThrow().alive()).containsKey(point);
  }

  @Test
  void aVolumeFromBeforeAMoveAcknowledgesNoWriteAlone() {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, Set.of(), null);
    var clients = new SimulatedShardClients(cluster, random);
    var peer = cluster.peers().getFirst();
    ReplicationSimulation.begin(cluster, 1, 1);
    var copy = peer.copyVolume();
    clients.ask(
        new CatalogCommand.StartTransfer(
            SHARD.collection(),
            SHARD.shard(),
            peer.id(),
            new PeerId(2),
            false,
            TransferMethod.SNAPSHOT));
    cluster.pass(4 * SECOND + SECOND / 100); // metadata is delivered every 100 ms

    peer.startFrom(copy);
    var holder = cluster.peer(new PeerId(2));
    var held = clients.upsert(peer).thenApply(_ -> holder.disk().points(SHARD).orElseThrow());
    cluster.pass(2 * SECOND);

    assertThat(held.getNow(Map.of())).hasSize(1);
  }
}
