package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a cluster restores its replication factor automatically as peers are drained or lost.
 */
class SelfCareClusterTest extends ClusterTestBase {

  @Test
  void oneIsEmptiedAndAnotherLostAndEveryShardHasBothReplicas() {
    var cluster = clusters.direct(4).set("cluster.recovery.grace_s", "2").start();
    var collection = ReplicatedCollection.create(cluster, 2, 2, 1);
    var staying = List.of(cluster.peer(0), cluster.peer(1));
    try (var load = new Load(collection, staying)) {
      var emptied = cluster.peer(3);
      cluster.peer(0).drain(emptied);
      cluster.discard(emptied);
      assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(3);
      collection.awaitActive();

      var lost = cluster.peer(2);
      lost.kill();
      // The lost peer's replicas count as Active until they miss a write.
      cluster.awaitTrue(
          "both shards on each remaining peer",
          () -> staying.stream().allMatch(peer -> collection.replicasOn(peer).size() == 2));
      collection.awaitActive();
      load.check(staying);
    }
  }

  @Test
  @Tag("long")
  void scalingFromThreePeersToFiveAndBackFailsNoRequest() {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 10, 2, 1);
    var first = cluster.peers();
    first.getFirst().call("PUT", "/cluster/plan", "{'auto': 'on'}");
    try (var load = new Load(collection, first)) {
      var added = List.of(cluster.add(), cluster.add());
      added.forEach(Peer::launch);
      cluster.awaitTrue(
          "four replicas on each of five peers",
          () ->
              cluster.running().stream().allMatch(peer -> collection.replicasOn(peer).size() == 4));
      collection.awaitActive();

      for (var peer : added) {
        first.getFirst().drain(peer);
        cluster.discard(peer);
      }
      collection.awaitActive();
      load.check(first);
    }
    collection.awaitEqual();
  }

  @Test
  @Tag("long")
  void aChangedFactorIsCarriedOut() {
    var cluster = clusters.started(3);
    var one = ReplicatedCollection.create(cluster, 2, 1, 1);
    for (int factor : List.of(3, 2)) {
      cluster.peer(1).patch(one.path(), "{'params': {'replication_factor': %d}}".formatted(factor));
      one.with(2, factor).awaitActive();
    }
  }
}
