package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.PartitionProxy;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests network partitions between peers. */
@Timeout(180)
@Tag("extended")
class PartitionFaultTest {
  private static final Duration MAJORITY_LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void theMajorityGoesOnWithoutAnIsolatedLeaderWhichChangesNothing() {
    var cluster = clusters.sharedCuttable();
    var ledger = new CollectionLedger();
    var isolated = cluster.leader();
    var others = cluster.followers();

    cluster.network().isolate(isolated.number());
    var response =
        isolated.send(
            "PUT",
            "/collections/in-the-minority?timeout=3",
            Optional.of("{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}, \"shard_number\": 1}"),
            MAJORITY_LIMIT);
    ledger.created("in-the-minority", response);
    assertThat(response).isInstanceOf(RequestOutcome.Responded.class);
    assertThat(((RequestOutcome.Responded) response).status()).isEqualTo(500);
    assertThat(isolated.collections()).isPresent();
    created(cluster, others.getFirst().number(), "in-the-majority");
    assertThat(LocalCluster.lists(isolated, "in-the-majority")).isFalse();

    cluster.network().heal();
    cluster.awaitHealth();
    var found = cluster.awaitSameCollections();
    assertThat(found).contains("in-the-majority");
    assertThat(ledger.settle(found)).isEmpty();
  }

  /** After their restarts, no actor system remembers the removal, and so none reports it. */
  @Test
  @Tag("long")
  @Timeout(400)
  void aCoordinatorThatMissedItsRemovalJoinsTheControlClusterAgain() {
    var cluster = clusters.cuttable(3);
    cluster.start();
    var isolated = cluster.coordinatorsHost();
    var others = cluster.peers().stream().filter(peer -> peer != isolated).toList();

    cluster.network().isolate(isolated.number());
    created(cluster, others.getFirst().number(), "in-the-majority");
    for (var peer : others) {
      peer.kill();
      peer.start(MAJORITY_LIMIT);
      created(cluster, peer.number(), cluster.newName());
    }
    cluster.network().closeConnections();
    cluster.network().heal();

    cluster.awaitTrue(
        "a new actor system", MAJORITY_LIMIT, () -> isolated.logs("Restarting the control plane"));
    cluster.awaitTrue("one control cluster", MAJORITY_LIMIT, cluster::areInControlCluster);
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
    var cluster = clusters.cuttable(3);
    cluster.start();
    var affected = cluster.leader();
    var other = cluster.followers().getFirst();

    cut.accept(cluster.network(), affected.number());
    created(cluster, other.number(), "meanwhile");

    cluster.network().heal();
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("meanwhile");
  }

  @Test
  @Tag("long")
  void aFollowerThatIsCutOffDoesNotDisturbTheOthers() {
    var cluster = clusters.cuttable(3);
    cluster.start();
    var leader = cluster.leader();
    var isolated = cluster.followers().getFirst();

    cluster.network().isolate(isolated.number());
    created(cluster, leader.number(), "meanwhile");
    assertThat(isolated.create("alone", Duration.ofSeconds(3)).isOk()).isFalse();

    cluster.network().heal();
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("meanwhile");
  }

  @Test
  @Tag("long")
  void aCutBetweenLeaderAndOneFollowerHeals() {
    var cluster = clusters.cuttable(3);
    cluster.start();
    var leader = cluster.leader();
    var cut = cluster.followers().getFirst();
    var between = cluster.followers().getLast();

    cluster.network().cutBothWays(leader.number(), cut.number());
    created(cluster, between.number(), "meanwhile");

    cluster.network().heal();
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("meanwhile");
  }

  /**
   * The follower still reaches the coordinator, which is on the third peer. The long silence limit
   * lets its write fail while it still knows its leader.
   */
  @Test
  @Tag("long")
  @Timeout(400)
  void aFollowerThatIsCutFromTheLeaderDoesNotKeepAShardToItself() {
    var cluster = clusters.cuttable(3);
    cluster.peers().forEach(peer -> peer.set("cluster.consensus.silence_limit_ms", "10000"));
    cluster.start();
    separateLeaderAndCoordinator(cluster);
    var leader = cluster.leader();
    var between = cluster.coordinatorsHost();
    var cut = cluster.followers().stream().filter(peer -> peer != between).findAny().orElseThrow();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    collection.dropReplica(between);
    cluster.awaitTrue("a write", MAJORITY_LIMIT, () -> collection.upsert(cut, 1, 1, "weak").isOk());

    cluster.network().cutBothWays(leader.number(), cut.number());
    var first = CompletableFuture.supplyAsync(() -> collection.upsert(cut, 1, 2, "weak"));
    cluster.awaitTrue(
        "the end of the follower's write",
        MAJORITY_LIMIT,
        () -> {
          cluster.network().closeRoute(cut.number(), leader.number());
          return first.isDone();
        });
    cluster.awaitTrue(
        "a write through the leader",
        MAJORITY_LIMIT,
        () -> collection.upsert(leader, 2, 2, "weak").isOk());

    cluster.network().heal();
    cluster.awaitHealth();
    assertThat(first.join().isOk()).isFalse();
    assertThat(collection.number(cut, 2)).contains(2L);
  }

  private static void separateLeaderAndCoordinator(LocalCluster cluster) {
    for (var peer = cluster.leader(); peer == cluster.coordinatorsHost(); peer = cluster.leader()) {
      peer.terminate();
      peer.start(MAJORITY_LIMIT);
      cluster.awaitHealth();
    }
  }

  /** A starved machine can cause an election, so {@code RaftTimingSimTest} checks for those. */
  @Test
  @Tag("long")
  void aSlowNetworkIsNoFault() {
    var cluster = clusters.cuttable(3);
    cluster.start();
    for (var peer : cluster.peers()) {
      cluster.network().delayAll(peer.number(), Duration.ofMillis(100));
    }
    created(cluster, 1, "slowly");
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("slowly");
  }

  /** Creates a collection, retrying if necessary. */
  private static void created(LocalCluster cluster, int peer, String name) {
    cluster.await(
        name,
        MAJORITY_LIMIT,
        () -> {
          var response = cluster.peer(peer).create(name, Duration.ofSeconds(5));
          return response.isOk() || LocalCluster.lists(cluster.peer(peer), name)
              ? Optional.of(response)
              : Optional.empty();
        });
  }
}
