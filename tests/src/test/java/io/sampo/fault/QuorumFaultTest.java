package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Waits;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a cluster that has lost its quorum. */
@Tag("long")
class QuorumFaultTest extends ClusterTestBase {
  private static final Duration READY_LIMIT = Duration.ofSeconds(60);
  private static final Duration WRITE_LIMIT = Duration.ofSeconds(3);

  @Test
  void aLeaderWithoutFollowersRejectsChangesAndShowsItsMetadata() {
    var cluster = clusters.started(3);
    withoutMajority(cluster, cluster.leader());
  }

  @Test
  void aFollowerAloneRejectsChangesAndShowsItsMetadata() {
    var cluster = clusters.started(3);
    withoutMajority(cluster, cluster.followers().getFirst());
  }

  private static void withoutMajority(LocalCluster cluster, Peer survivor) {
    var ledger = new CollectionLedger();
    ledger.created("before", survivor.create("before", READY_LIMIT));
    var lost = cluster.others(survivor);

    lost.forEach(Peer::kill);
    for (int i = 0; i < 3; i++) {
      var response = survivor.create("lost-" + i, WRITE_LIMIT);
      ledger.created("lost-" + i, response);
      assertThat(response.status()).isEqualTo(500);
      assertThat(response.text())
          .containsAnyOf(
              "Service internal error: Failed to propose operation: leader is not established"
                  + " within 3s",
              "Service internal error: Waiting for consensus operation commit failed. Timeout set"
                  + " at: 3 seconds");
      assertThat(survivor.lists("before")).isTrue();
    }
    var index =
        survivor.put(
            "/collections/before/index?timeout=11",
            "{'field_name': 'n', 'field_schema': 'integer'}");
    assertThat(index.toString()).containsAnyOf("within 11s", "set at: 11 seconds");
    var hasty = survivor.delete("/collections/before/index/n?timeout=2");
    assertThat(hasty.toString()).containsAnyOf("within 2s", "set at: 2 seconds");
    assertThat(survivor.view()).isPresent();
    cluster.awaitTrue("an unready survivor", () -> !survivor.isReady());

    lost.forEach(Peer::launch);
    ledger.check(cluster);
    // Operations with unknown outcomes are now decided and must not change again.
    ledger.check(cluster);
  }

  @Test
  void aChangeThatTimedOutCommitsLateOnlyIfItsOutcomeWasReportedUnknown() {
    var cluster = clusters.started(3);
    var ledger = new CollectionLedger();
    var leader = cluster.leader();
    var followers = cluster.followers();

    followers.forEach(Peer::pause);
    for (int i = 0; i < 3; i++) {
      ledger.created("late-" + i, leader.create("late-" + i, Duration.ofSeconds(1)));
    }
    followers.forEach(Peer::resume);

    ledger.check(cluster);
    Waits.pause(WRITE_LIMIT);
    assertThat(ledger.settle(cluster.awaitSameCollections())).isEmpty();
  }

  @Test
  void twoOfThreeThatWereAllKilledAreEnough() {
    var cluster = clusters.started(3);
    cluster.peer(0).create("kept", READY_LIMIT).require(200);

    cluster.peers().forEach(Peer::kill);
    cluster.peer(1).launch();
    cluster.peer(2).launch();
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("kept");

    cluster.peer(0).start();
    cluster.awaitHealth();
  }

  @Test
  void aLoneSurvivorThatWasRestartedShowsWhatItKnows() {
    var cluster = clusters.shared();
    cluster.peer(0).create("kept", READY_LIMIT).require(200);
    cluster.awaitSameCollections();
    var survivor = cluster.peer(2);
    var before = survivor.view().orElseThrow();

    cluster.peers().forEach(Peer::kill);
    survivor.launch();
    cluster.awaitTrue("collections of the lone survivor", () -> survivor.lists("kept"));
    var after = survivor.view().orElseThrow();
    assertThat(after.peerId()).isEqualTo(before.peerId());
    assertThat(after.peers()).isEqualTo(before.peers());
    assertThat(survivor.create("alone", WRITE_LIMIT).isOk()).isFalse();

    cluster.peer(0).launch();
    cluster.peer(1).launch();
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("kept");
  }
}
