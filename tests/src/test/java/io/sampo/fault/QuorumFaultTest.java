package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a cluster that has lost its quorum. */
@Timeout(180)
class QuorumFaultTest {
  private static final Duration READY_LIMIT = Duration.ofSeconds(60);
  private static final Duration WRITE_LIMIT = Duration.ofSeconds(3);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  @Tag("long")
  void aLeaderWithoutFollowersRejectsChangesAndShowsItsMetadata() {
    var cluster = clusters.direct(3);
    cluster.start();
    withoutMajority(cluster, cluster.leader());
  }

  @Test
  @Tag("long")
  void aFollowerAloneRejectsChangesAndShowsItsMetadata() {
    var cluster = clusters.direct(3);
    cluster.start();
    withoutMajority(cluster, cluster.followers().getFirst());
  }

  private static void withoutMajority(LocalCluster cluster, Peer survivor) {
    var ledger = new CollectionLedger();
    ledger.created("before", survivor.create("before", READY_LIMIT));
    var lost = cluster.peers().stream().filter(peer -> peer != survivor).toList();

    lost.forEach(Peer::kill);
    for (int i = 0; i < 3; i++) {
      var response = survivor.create("lost-" + i, WRITE_LIMIT);
      ledger.created("lost-" + i, response);
      assertThat(response).isInstanceOf(RequestOutcome.Responded.class);
      var given = (RequestOutcome.Responded) response;
      assertThat(given.status()).isEqualTo(500);
      assertThat(given.text())
          .containsAnyOf(
              "Service internal error: Failed to propose operation: leader is not established"
                  + " within 3s",
              "Service internal error: Waiting for consensus operation commit failed. Timeout set"
                  + " at: 3 seconds");
      assertThat(LocalCluster.lists(survivor, "before")).isTrue();
    }
    var index =
        survivor.send(
            "PUT",
            "/collections/before/index?timeout=11",
            Optional.of("{\"field_name\": \"n\", \"field_schema\": \"integer\"}"),
            READY_LIMIT);
    assertThat(index.toString()).containsAnyOf("within 11s", "set at: 11 seconds");
    var hasty =
        survivor.send(
            "DELETE", "/collections/before/index/n?timeout=2", Optional.empty(), READY_LIMIT);
    assertThat(hasty.toString()).containsAnyOf("within 2s", "set at: 2 seconds");
    assertThat(survivor.view()).isPresent();
    cluster.awaitTrue("an unready survivor", READY_LIMIT, () -> !survivor.isReady());

    lost.forEach(Peer::launch);
    cluster.awaitAgreement(READY_LIMIT);
    cluster.awaitHealth();
    assertThat(ledger.settle(cluster.awaitSameCollections())).isEmpty();
    // Operations with unknown outcomes are now decided and must not change again.
    cluster.awaitHealth();
    assertThat(ledger.settle(cluster.awaitSameCollections())).isEmpty();
  }

  @Test
  @Tag("long")
  void aChangeThatTimedOutCommitsLateOnlyIfItsOutcomeWasReportedUnknown()
      throws InterruptedException {
    var cluster = clusters.direct(3);
    cluster.start();
    var ledger = new CollectionLedger();
    var leader = cluster.leader();
    var followers = cluster.followers();

    followers.forEach(Peer::pause);
    for (int i = 0; i < 3; i++) {
      ledger.created("late-" + i, leader.create("late-" + i, Duration.ofSeconds(1)));
    }
    followers.forEach(Peer::resume);

    cluster.awaitHealth();
    assertThat(ledger.settle(cluster.awaitSameCollections())).isEmpty();
    Thread.sleep(WRITE_LIMIT);
    assertThat(ledger.settle(cluster.awaitSameCollections())).isEmpty();
  }

  @Test
  @Tag("long")
  void twoOfThreeThatWereAllKilledAreEnough() {
    var cluster = clusters.direct(3);
    cluster.start();
    assertThat(cluster.peer(0).create("kept", READY_LIMIT).isOk()).isTrue();

    cluster.peers().forEach(Peer::kill);
    cluster.peer(1).launch();
    cluster.peer(2).launch();
    cluster.awaitAgreement(READY_LIMIT);
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("kept");

    cluster.peer(0).start(READY_LIMIT);
    cluster.awaitHealth();
  }

  @Test
  @Tag("long")
  void aLoneSurvivorThatWasRestartedShowsWhatItKnows() {
    var cluster = clusters.shared();
    assertThat(cluster.peer(0).create("kept", READY_LIMIT).isOk()).isTrue();
    cluster.awaitSameCollections();
    var survivor = cluster.peer(2);
    var before = survivor.view().orElseThrow();

    cluster.peers().forEach(Peer::kill);
    survivor.launch();
    cluster.awaitTrue(
        "collections of the lone survivor",
        READY_LIMIT,
        () -> LocalCluster.lists(survivor, "kept"));
    var after = survivor.view().orElseThrow();
    assertThat(after.peerId()).isEqualTo(before.peerId());
    assertThat(after.peers()).isEqualTo(before.peers());
    assertThat(survivor.create("alone", WRITE_LIMIT).isOk()).isFalse();

    cluster.peer(0).launch();
    cluster.peer(1).launch();
    cluster.awaitAgreement(READY_LIMIT);
    cluster.awaitHealth();
    assertThat(cluster.awaitSameCollections()).contains("kept");
  }
}
