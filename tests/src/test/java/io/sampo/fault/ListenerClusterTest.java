package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Layout;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests two normal peers and a listener, which has founded the cluster and so leads it at first.
 */
@Tag("long")
class ListenerClusterTest extends ClusterTestBase {
  private static final int POINTS = 40;

  @Test
  void aListenerFailsNoRequestAndKeepsAWholeCopy() {
    var cluster = clusters.direct(3);
    var listener = cluster.peer(0);
    var normal = cluster.peer(1);
    listener.set("storage.node_type", "Listener");
    cluster.start();
    cluster.awaitTrue("a normal leader", () -> !cluster.leader().equals(listener));
    var plain = create(cluster, "null");
    var linearizable = create(cluster, "{'sampo_consistency': 'linearizable'}");
    var collections = List.of(plain, linearizable);
    collections.forEach(collection -> fill(collection, normal, 1));
    awaitLag(cluster, normal, 0);

    listener.pause();
    for (var collection : collections) {
      fill(collection, normal, 2);
      assertThat(collection.number(normal, 7)).contains(2L);
      normal.call("POST", collection.path() + "/points/scroll?consistency=all", "{}");
    }
    awaitLag(cluster, normal, 2 * POINTS);
    assertThat(plain.layout(normal).orElseThrow().replicas())
        .map(Layout.Replica::state)
        .containsOnly("Active", "Listener");
    listener.resume();
    collections.forEach(collection -> awaitWholeCopy(collection, listener, 2));

    listener.kill();
    plain.command(normal, "start_resharding", "{'shard_number': 4}").require(200);
    cluster.awaitTrue(
        "the end of the resharding", () -> plain.shows(normal, layout -> !layout.resharding()));
    fill(plain, normal, 3);
    listener.start();
    awaitWholeCopy(plain, listener, 4);
  }

  private static ReplicatedCollection create(LocalCluster cluster, String metadata) {
    var collection = new ReplicatedCollection(cluster, cluster.newName(), 2, 2);
    cluster.peer(1).send(collection.creation(2, metadata).patient()).require(200);
    return collection;
  }

  private static void fill(ReplicatedCollection collection, Peer peer, long number) {
    for (int point = 1; point <= POINTS; point++) {
      collection.upsert(peer, point, number, "strong").require(200);
    }
  }

  private static void awaitLag(LocalCluster cluster, Peer peer, long operations) {
    cluster.await(
        "a lag of " + operations,
        () -> peer.read("/cluster/overview").findPath("lag_operations"),
        lag -> lag.asLong(-1) == operations);
  }

  private static void awaitWholeCopy(ReplicatedCollection collection, Peer listener, int shards) {
    var cluster = collection.cluster();
    cluster.awaitTrue(
        "a whole copy of " + collection.name(),
        () ->
            ReplicatedCollection.areEqual(collection.digests(), shards, 3)
                && collection.replicasOn(listener).stream()
                        .filter(one -> one.state().equals("Listener"))
                        .count()
                    == shards);
  }
}
