package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests restarting a peer, also after the cluster metadata changed in its absence. */
@Tag("extended")
class RestartFaultTest extends ClusterTestBase {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int COLLECTIONS = 30;

  /** More entries than the Raft log retains. */
  private static final int ENTRIES = 300;

  @Test
  void aTerminatedPeerExitsWithZeroAndRejoins() {
    var cluster = clusters.shared();
    assertRestartsCleanly(cluster, List.of(cluster.leader()));
  }

  @Test
  @Tag("long")
  void survivesARollingRestart() {
    var cluster = clusters.started(3);
    assertRestartsCleanly(cluster, cluster.peers());
    assertThat(cluster.peers()).noneMatch(peer -> peer.logs(" ERROR "));
  }

  private static void assertRestartsCleanly(LocalCluster cluster, List<Peer> peers) {
    var earlierErrors = cluster.logged(" ERROR ");
    for (var peer : peers) {
      assertThat(peer.terminate()).as("%s", peer).isZero();
      cluster.awaitHealth();
      peer.start();
      cluster.awaitHealth();
    }
    assertThat(cluster.logged(" ERROR ")).isEqualTo(earlierErrors);
  }

  @Test
  @Tag("long")
  void aPeerIsReadyThoughCollectionsItOpensWereDeletedMeanwhile() {
    var cluster = clusters.started(3);
    var ledger = new CollectionLedger();
    for (int i = 0; i < COLLECTIONS; i++) {
      ledger.created("c-" + i, cluster.peer(0).create("c-" + i));
    }
    cluster.awaitHealth();

    var down = cluster.peer(2);
    down.kill();
    for (int i = 0; i < COLLECTIONS; i++) {
      ledger.deleted("c-" + i, cluster.peer(0).drop("c-" + i, LIMIT));
    }
    down.launch();
    ledger.check(cluster);
  }

  @Test
  @Tag("long")
  void aPeerThatMissedMoreThanTheLogKeepsCatchesUp() {
    var cluster = clusters.started(3);
    var ledger = new CollectionLedger();
    ledger.created("before", cluster.peer(0).create("before"));

    var down = cluster.peer(2);
    down.kill();
    for (int i = 0; i < ENTRIES; i++) {
      cluster.peer(0).call("PUT", "/cluster/metadata/keys/k" + i % 10 + "?wait=true", "" + i);
    }
    ledger.created("meanwhile", cluster.peer(1).create("meanwhile", LIMIT));
    ledger.deleted("before", cluster.peer(1).drop("before", LIMIT));
    down.launch();
    ledger.check(cluster);
    assertThat(down.lists("meanwhile")).isTrue();
    assertThat(down.get("/cluster/metadata/keys/k9").toString()).contains("299");
  }
}
