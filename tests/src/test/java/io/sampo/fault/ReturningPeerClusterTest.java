package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A removed peer starts on its old disk, serves again and gets replicas. */
@Timeout(240)
class ReturningPeerClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  @Tag("long")
  void aDrainedPeerReturnsWithBootstrapAlone() {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 3, 1, 1);
    balance(cluster, "on");
    var peer = cluster.peer(1);
    assertThat(collection.upsert(peer, 1, 1, "weak")).matches(RequestOutcome::isOk);

    drain(cluster.peer(0), peer);
    peer.launch();

    assertServes(collection, peer, 1);
    balance(cluster, "plan");
  }

  @Test
  @Tag("long")
  void aPeerReturnsAfterARemovalWhileItWasDownAndAgainAfterADrain() {
    var cluster = clusters.direct(3);
    cluster.start();
    balance(cluster, "on");
    var collection = ReplicatedCollection.create(cluster, 3, 2, 1);
    var first = cluster.peer(0);
    var peer = cluster.peer(2);
    var path = "/cluster/peer/" + ShardCommands.id(peer) + "?force=true";
    assertThat(collection.upsert(peer, 1, 1, "weak")).matches(RequestOutcome::isOk);

    peer.kill();
    assertThat(first.send("DELETE", path, Optional.empty(), LIMIT)).matches(RequestOutcome::isOk);
    assertThat(collection.upsert(first, 1, 2, "weak")).matches(RequestOutcome::isOk);
    peer.launch();

    assertServes(collection, peer, 2);
    assertThat(peer.process().folder().resolve("storage/former/1/collections"))
        .isNotEmptyDirectory();
    assertThat(peer.logs("holds the shards that this peer had before")).isTrue();

    drain(first, peer);
    peer.launchAnew(Optional.of(first.uri()));

    assertServes(collection, peer, 3);
  }

  private static void balance(LocalCluster cluster, String auto) {
    var body = Optional.of("{\"auto\": \"%s\"}".formatted(auto));
    assertThat(cluster.peer(0).send("PUT", "/cluster/plan", body, LIMIT))
        .matches(RequestOutcome::isOk);
  }

  private static void drain(Peer asked, Peer leaving) {
    var path = "/cluster/peer/%d?drain=true&timeout=60".formatted(ShardCommands.id(leaving));
    assertThat(asked.send("DELETE", path, Optional.empty(), LIMIT).toString())
        .contains("\"result\":true");
    leaving.terminate();
  }

  /**
   * Asserts that the rejoined peer reads {@code number} for point 1, and the next number after
   * another write.
   */
  private static void assertServes(ReplicatedCollection collection, Peer peer, long number) {
    collection
        .cluster()
        .awaitTrue(
            "replicas on " + peer,
            LIMIT,
            () -> collection.holders().contains(peer) && collection.seesAllActive(peer));
    collection.cluster().awaitAgreement(LIMIT);
    assertThat(collection.number(peer, 1)).contains(number);
    assertThat(collection.upsert(peer, 1, number + 1, "weak")).matches(RequestOutcome::isOk);
    collection.awaitEqual();
    assertThat(peer.logs("is set aside")).isFalse();
  }
}
