package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A removed peer starts on its old disk, serves again and gets replicas. */
@Tag("long")
class ReturningPeerClusterTest extends ClusterTestBase {

  @Test
  void aDrainedPeerReturnsWithBootstrapAlone() {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 3, 1, 1);
    balance(cluster, "on");
    var peer = cluster.peer(1);
    collection.write(peer, 1, 1);

    cluster.peer(0).drain(peer);
    peer.terminate();
    peer.launch();

    assertServes(collection, peer, 1);
    balance(cluster, "plan");
  }

  @Test
  void aPeerReturnsAfterARemovalWhileItWasDownAndAgainAfterADrain() {
    var cluster = clusters.started(3);
    balance(cluster, "on");
    var collection = ReplicatedCollection.create(cluster, 3, 2, 1);
    var first = cluster.peer(0);
    var peer = cluster.peer(2);
    var path = "/cluster/peer/" + peer.id() + "?force=true";
    collection.write(peer, 1, 1);

    peer.kill();
    first.delete(path).require(200);
    collection.write(first, 1, 2);
    peer.launch();

    assertServes(collection, peer, 2);
    assertThat(peer.storage().resolve("former/1/collections")).isNotEmptyDirectory();
    assertThat(peer.logs("holds the shards that this peer had before")).isTrue();

    first.drain(peer);
    peer.terminate();
    peer.launchAnew(Optional.of(first.uri()));

    assertServes(collection, peer, 3);
  }

  private static void balance(LocalCluster cluster, String auto) {
    cluster.peer(0).call("PUT", "/cluster/plan", "{'auto': '%s'}".formatted(auto));
  }

  /**
   * Asserts that the rejoined peer reads {@code number} for point 1, and the next number after
   * another write.
   */
  private static void assertServes(ReplicatedCollection collection, Peer peer, long number) {
    var cluster = collection.cluster();
    cluster.awaitTrue(
        "replicas on " + peer,
        () -> collection.holders().contains(peer) && collection.seesAllActive(peer));
    cluster.awaitAgreement();
    assertThat(collection.number(peer, 1)).contains(number);
    collection.write(peer, 1, number + 1);
    collection.awaitEqual();
    assertThat(peer.logs("is set aside")).isFalse();
  }
}
