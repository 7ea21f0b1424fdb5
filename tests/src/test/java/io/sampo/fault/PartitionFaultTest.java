package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.PartitionProxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests network partitions between peers. */
@Tag("extended")
class PartitionFaultTest extends ClusterTestBase {

  @Test
  void theMajorityGoesOnWithoutAnIsolatedLeaderWhichChangesNothing() {
    var cluster = clusters.sharedCuttable();
    var ledger = new CollectionLedger();
    var isolated = cluster.leader();
    var others = cluster.followers();

    cluster.network().isolate(isolated.number());
    var response = isolated.create("in-the-minority", Duration.ofSeconds(3));
    ledger.created("in-the-minority", response);
    assertThat(response.status()).isEqualTo(500);
    assertThat(isolated.collections()).isPresent();
    created(cluster, others.getFirst().number(), "in-the-majority");
    assertThat(isolated.lists("in-the-majority")).isFalse();

    cluster.network().heal();
    cluster.awaitHealth();
    var found = cluster.awaitSameCollections();
    assertThat(found).contains("in-the-majority");
    assertThat(ledger.settle(found)).isEmpty();
  }

  /** After their restarts, no actor system remembers the removal, and so none reports it. */
  @Test
  @Tag("long")
  void aCoordinatorThatMissedItsRemovalJoinsTheControlClusterAgain() {
    var cluster = clusters.cuttable(3).start();
    var isolated = cluster.coordinatorsHost();
    var others = cluster.others(isolated);

    cluster.network().isolate(isolated.number());
    created(cluster, others.getFirst().number(), "in-the-majority");
    for (var peer : others) {
      peer.kill();
      peer.start();
      created(cluster, peer.number(), cluster.newName());
    }
    cluster.network().closeConnections();
    cluster.network().heal();

    cluster.awaitTrue("a new actor system", () -> isolated.logs("Restarting the control plane"));
    cluster.awaitTrue("one control cluster", cluster::areInControlCluster);
    cluster.awaitHealth();
  }

  @Test
  @Tag("long")
  void aLeaderThatCannotSendIsReplaced() {
    oneWay(PartitionProxy::isolateOut);
  }

  @Test
  @Tag("long")
  void aLeaderThatCannotReceiveIsReplaced() {
    oneWay(PartitionProxy::isolateIn);
  }

  private void oneWay(ObjIntConsumer<PartitionProxy> cut) {
    var cluster = clusters.cuttable(3).start();
    var affected = cluster.leader();
    var other = cluster.followers().getFirst();

    cut.accept(cluster.network(), affected.number());
    created(cluster, other.number(), "meanwhile");

    assertKeptAfterHealing(cluster, "meanwhile");
  }

  @Test
  @Tag("long")
  void aFollowerThatIsCutOffDoesNotDisturbTheOthers() {
    var cluster = clusters.cuttable(3).start();
    var leader = cluster.leader();
    var isolated = cluster.followers().getFirst();

    cluster.network().isolate(isolated.number());
    created(cluster, leader.number(), "meanwhile");
    assertThat(isolated.create("alone", Duration.ofSeconds(3)).isOk()).isFalse();

    assertKeptAfterHealing(cluster, "meanwhile");
  }

  @Test
  @Tag("long")
  void aCutBetweenLeaderAndOneFollowerHeals() {
    var cluster = clusters.cuttable(3).start();
    var leader = cluster.leader();
    var cut = cluster.followers().getFirst();
    var between = cluster.followers().getLast();

    cluster.network().cutBothWays(leader.number(), cut.number());
    created(cluster, between.number(), "meanwhile");

    assertKeptAfterHealing(cluster, "meanwhile");
  }

  /**
   * The follower still reaches the coordinator, which is on the third peer. The long silence limit
   * lets its write fail while it still knows its leader.
   */
  @Test
  @Tag("long")
  void aFollowerThatIsCutFromTheLeaderDoesNotKeepAShardToItself() {
    var cluster = clusters.cuttable(3).set("cluster.consensus.silence_limit_ms", "10000").start();
    separateLeaderAndCoordinator(cluster);
    var leader = cluster.leader();
    var between = cluster.coordinatorsHost();
    var cut = cluster.others(leader, between).getFirst();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    collection.dropReplica(between, between).require(200);
    cluster.awaitOk("a write", () -> collection.upsert(cut, 1, 1));

    cluster.network().cutBothWays(leader.number(), cut.number());
    var first = CompletableFuture.supplyAsync(() -> collection.upsert(cut, 1, 2));
    cluster.awaitTrue(
        "the end of the follower's write",
        () -> {
          cluster.network().closeConnections(cut.number(), leader.number());
          return first.isDone();
        });
    cluster.awaitOk("a write through the leader", () -> collection.upsert(leader, 2, 2));

    cluster.network().heal();
    cluster.awaitHealth();
    assertThat(first.join().isOk()).isFalse();
    assertThat(collection.number(cut, 2)).contains(2L);
  }

  private static void separateLeaderAndCoordinator(LocalCluster cluster) {
    for (var peer = cluster.leader(); peer == cluster.coordinatorsHost(); peer = cluster.leader()) {
      peer.restart();
      cluster.awaitHealth();
    }
  }

  /** A starved machine can cause an election, so {@code RaftTimingSimTest} checks for those. */
  @Test
  @Tag("long")
  void aSlowNetworkIsNoFault() {
    var cluster = clusters.cuttable(3).start();
    for (var peer : cluster.peers()) {
      cluster.network().delayAll(peer.number(), Duration.ofMillis(100));
    }
    created(cluster, 1, "slowly");
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("slowly");
  }

  private static void assertKeptAfterHealing(LocalCluster cluster, String collection) {
    cluster.network().heal();
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains(collection);
  }

  /** Creates a collection, retrying if necessary. */
  private static void created(LocalCluster cluster, int peer, String name) {
    var asked = cluster.peer(peer);
    cluster.awaitTrue(
        name, () -> asked.create(name, Duration.ofSeconds(5)).isOk() || asked.lists(name));
  }
}
