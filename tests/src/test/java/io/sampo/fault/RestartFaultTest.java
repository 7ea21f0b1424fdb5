package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.CollectionLedger;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests restarting a peer after the cluster metadata changed in its absence. */
@Tag("long")
class RestartFaultTest extends ClusterTestBase {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int COLLECTIONS = 30;

  /** More entries than the Raft log retains. */
  private static final int ENTRIES = 300;

  @Test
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
