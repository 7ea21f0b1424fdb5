package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests moving and replicating shards under client reads and writes. */
@Tag("extended")
class MovedShardClusterTest extends ClusterTestBase {

  @Test
  void movingTheOnlyReplicaFailsNoRequest() {
    assertMovesFailNoRequest(clusters.shared(), 2);
  }

  @Test
  @Tag("long")
  void movingBackAndForthFailsNoRequest() {
    assertMovesFailNoRequest(clusters.shared(), 6);
  }

  private static void assertMovesFailNoRequest(LocalCluster cluster, int rounds) {
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    try (var load = new Load(collection, cluster.peers())) {
      for (int round = 0; round < rounds || load.reads() <= 100; round++) {
        var from = collection.holders().getFirst();
        var to = cluster.peer((from.number() + 1 + round % 2) % 3);
        var asked = cluster.peer(round % 3);
        collection.transfer(asked, "move_shard", from, to).require(200);
        cluster.awaitTrue("move to " + to, () -> collection.holders().equals(List.of(to)));
        collection.awaitActive();
      }
      load.check(cluster.peers());
    }
  }

  @Test
  @Tag("long")
  void aReplicaIsCopiedAndAnotherDropped() {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var first = collection.holders().getFirst();
    var second = cluster.peer((first.number() + 1) % 3);
    try (var load = new Load(collection, cluster.peers())) {
      assertThat(collection.dropReplica(second, first).toString())
          .contains("Shard 0 must have at least one active replica after removing");
      collection.transfer(second, "replicate_shard", first, second).require(200);
      collection.with(1, 2).awaitActive();
      collection.dropReplica(second, first).require(200);
      collection.awaitActive();
      assertThat(collection.holders()).containsExactly(second);
      load.check(cluster.peers());
    }
  }
}
