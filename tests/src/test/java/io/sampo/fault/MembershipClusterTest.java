package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests peers that join, change address, leave or are denied admission. */
@Timeout(180)
@Tag("extended")
class MembershipClusterTest {
  private static final Duration READY_LIMIT = Duration.ofSeconds(60);
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int REJECTED_JOIN = 101;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aTerminatedPeerExitsWithZeroAndRejoins() {
    var cluster = clusters.shared();
    assertRestartsCleanly(cluster, List.of(cluster.leader()));
  }

  @Test
  @Tag("long")
  void survivesARollingRestart() {
    var cluster = clusters.direct(3);
    cluster.start();
    assertRestartsCleanly(cluster, cluster.peers());
    assertThat(cluster.peers()).noneMatch(peer -> peer.logs(" ERROR "));
  }

  private static void assertRestartsCleanly(LocalCluster cluster, List<Peer> peers) {
    var earlierErrors = errors(cluster);
    for (var peer : peers) {
      assertThat(peer.terminate()).as("%s", peer).isZero();
      cluster.awaitHealth();
      peer.start(READY_LIMIT);
      cluster.awaitHealth();
    }
    assertThat(errors(cluster)).isEqualTo(earlierErrors);
  }

  private static List<String> errors(LocalCluster cluster) {
    return cluster.peers().stream()
        .flatMap(peer -> peer.process().output().lines())
        .filter(line -> line.contains(" ERROR "))
        .toList();
  }

  @Test
  @Tag("long")
  void peersWithoutAMajorityAlsoExitWithZero() {
    var cluster = clusters.direct(3);
    cluster.start();
    cluster.peer(0).kill();
    assertThat(cluster.peer(1).terminate()).isZero();
    assertThat(cluster.peer(2).terminate()).isZero();
  }

  @Test
  @Tag("long")
  void aPeerIsFoundAtItsNewAddress() {
    var cluster = clusters.direct(3);
    cluster.start();
    for (var peer : cluster.peers()) {
      var id = peer.view().orElseThrow().peerId();
      peer.kill();
      cluster.move(peer);
      peer.start(READY_LIMIT);
      cluster.awaitHealth();
      assertThat(peer.view().orElseThrow().peerId()).isEqualTo(id);
      assertThat(cluster.peers())
          .allSatisfy(other ->
              assertThat(other.view().orElseThrow().peers())
                  .hasSize(3)
                  .containsEntry(id, peer.uri() + "/"));
    }
  }

  @Test
  @Tag("long")
  void peersThatAllHaveNewAddressesBecomeOneClusterAgain() {
    var cluster = clusters.direct(2);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 2, 1, 1);
    for (int point = 1; point <= 20; point++) {
      assertThat(collection.upsert(cluster.peer(0), point, 1, "weak"))
          .matches(RequestOutcome::isOk);
    }
    cluster.peers().forEach(Peer::kill);
    cluster.peers().forEach(cluster::move);

    cluster.peer(0).launchAnew(Optional.empty());
    cluster.peer(0).process().awaitReady();
    cluster.peer(1).launchAnew(Optional.of(cluster.peer(0).uri()));
    cluster.awaitAgreement(READY_LIMIT);
    for (var peer : cluster.peers()) {
      assertThat(peer.view().orElseThrow().peers()).hasSize(2);
      assertThat(collection.count(peer).toString()).contains("\"count\":20");
    }
  }

  @Test
  @Tag("long")
  void restoresALostShardAfterTheLossOfAMajority() {
    var cluster = clusters.direct(2);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 2, 1, 1);
    var survivor = cluster.peer(0);
    for (int point = 1; point <= 20; point++) {
      assertThat(collection.upsert(survivor, point, 1, "weak")).matches(RequestOutcome::isOk);
    }
    var backup =
        (RequestOutcome.Responded) survivor.send("POST", "/backups", Optional.empty(), LIMIT);
    var lost = "/cluster/peer/" + ShardCommands.id(cluster.peer(1));
    cluster.peers().forEach(Peer::kill);
    survivor.launchAnew(Optional.empty());
    cluster.awaitTrue(
        "the removal of the lost peer",
        LIMIT,
        () -> survivor.send("DELETE", lost + "?force=true", Optional.empty(), LIMIT).isOk());

    var restore = "/backups/%s/restore".formatted(backup.result().path("name").asText());
    assertThat(survivor.send("POST", restore, Optional.of("{}"), LIMIT))
        .matches(RequestOutcome::isOk);

    assertThat(collection.count(survivor).toString()).contains("\"count\":20");
  }

  @Test
  @Tag("long")
  void aPeerWithShardsGoesOnlyByForceAndAFreshOneTakesItsPlace() {
    var cluster = clusters.direct(3);
    cluster.start();
    spread(cluster, "everywhere");
    var going = cluster.peer(2);
    var path = "/cluster/peer/" + going.view().orElseThrow().peerId();
    var asked = cluster.peer(0);

    var rejected = (RequestOutcome.Responded) asked.send("DELETE", path, Optional.empty(), LIMIT);
    assertThat(rejected.status()).isEqualTo(400);
    assertThat(rejected.text()).contains("Cannot remove peer", "as there are shards on it");

    var removed =
        (RequestOutcome.Responded)
            asked.send("DELETE", path + "?force=true", Optional.empty(), LIMIT);
    assertThat(removed.status()).as(removed.text()).isEqualTo(200);
    assertThat(removed.result().asBoolean()).isTrue();
    cluster.discard(going);
    cluster.awaitHealth();
    assertThat(asked.view().orElseThrow().peers()).hasSize(2);

    cluster.add().start(READY_LIMIT);
    cluster.awaitHealth();
    assertThat(asked.view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  @Tag("long")
  void aPeerThatWasRemovedWhileItWasDownRejectsReadsAndWrites() {
    var cluster = clusters.direct(3);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var going = cluster.peer(2);
    var asked = cluster.peer(0);
    assertThat(collection.upsert(asked, 1, 1, "weak")).matches(RequestOutcome::isOk);
    var path = "/cluster/peer/" + going.view().orElseThrow().peerId() + "?force=true";

    going.kill();
    assertThat(asked.send("DELETE", path, Optional.empty(), LIMIT)).matches(RequestOutcome::isOk);
    assertThat(collection.upsert(asked, 1, 2, "weak")).matches(RequestOutcome::isOk);
    going.launchWithoutBootstrap();
    cluster.awaitTrue(
        "refusals", READY_LIMIT, () -> collection.count(going).toString().contains("was removed"));
    assertThat(collection.number(going, 1)).isEmpty();
    assertThat(collection.upsert(going, 1, 3, "weak").toString()).contains("was removed");
    assertThat(collection.number(asked, 1)).contains(2L);
  }

  @Test
  @Tag("long")
  void aRemovalThatWouldCostTheMajorityIsRejected() {
    var cluster = clusters.direct(3);
    cluster.start();
    var asked = cluster.peer(0);
    var path = "/cluster/peer/" + ShardCommands.id(cluster.peer(1));
    cluster.peer(2).kill();
    cluster.awaitTrue(
        "a peer that is down",
        READY_LIMIT,
        () -> asked.get("/cluster/overview").toString().contains("\"up\":false"));

    for (var query : List.of("", "?force=true")) {
      assertThat(asked.send("DELETE", path + query, Optional.empty(), LIMIT).toString())
          .contains("400", "no majority of the remaining voters is up");
    }
    assertThat(asked.view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  @Tag("long")
  void theLeaderCanBeRemoved() {
    var cluster = clusters.direct(3);
    cluster.start();
    var leader = cluster.leader();
    var asked = cluster.followers().getFirst();
    var response =
        asked.send(
            "DELETE",
            "/cluster/peer/" + leader.view().orElseThrow().peerId() + "?force=true",
            Optional.empty(),
            LIMIT);
    assertThat(response).matches(RequestOutcome::isOk);
    cluster.discard(leader);
    cluster.awaitHealth();
    cluster.add().start(READY_LIMIT);
    cluster.awaitHealth();
    assertThat(asked.view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  @Tag("long")
  void aWipedPeerWithTheSameAddressTakesThePlaceOfItsFormerSelf() {
    var cluster = clusters.direct(3);
    cluster.start();
    var wiped = cluster.peer(2);
    var id = wiped.view().orElseThrow().peerId();

    wiped.kill();
    cluster.wipe(wiped);
    wiped.start(READY_LIMIT);
    cluster.awaitHealth();
    assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(3).doesNotContainKey(id);
  }

  @Test
  @Tag("long")
  void aWipedPeerThatHeldShardsIsNotLetIn() {
    var cluster = clusters.direct(3);
    cluster.start();
    spread(cluster, "everywhere");
    var wiped = cluster.peer(2);

    wiped.kill();
    cluster.wipe(wiped);
    // Only the rejection can end the peer before the wait for its exit does.
    wiped.set("cluster.consensus.bootstrap_timeout_sec", "600");
    isRejected(wiped);
    assertThat(wiped.logs("already used by peer")).isTrue();
    cluster.awaitHealth();
  }

  @Test
  @Tag("long")
  void aWipedPeerIsFilledAgainWhereOthersHaveItsShards() {
    var cluster = clusters.direct(3);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 2, 3, 1);
    for (int point = 1; point <= 20; point++) {
      assertThat(collection.upsert(cluster.peer(0), point, 1, "weak"))
          .matches(RequestOutcome::isOk);
    }
    var wiped = cluster.peer(2);

    wiped.kill();
    cluster.wipe(wiped);
    wiped.start(READY_LIMIT);
    collection.awaitActive();
    collection.awaitEqual();
    assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  @Tag("long")
  void aPeerThatCannotReachItsBootstrapPeerExits() {
    var cluster = clusters.direct(1);
    var peer = cluster.addJoining("http://127.0.0.1:" + FreePortAllocator.next());
    peer.set("cluster.consensus.bootstrap_timeout_sec", "3");
    isRejected(peer);
  }

  private static void isRejected(Peer peer) {

    peer.launch();
    assertThat(peer.process().awaitExit()).isEqualTo(REJECTED_JOIN);
    assertThat(peer.logs("Can't initialize consensus")).isTrue();
  }

  /** Creates a collection with a shard on every peer. */
  private static void spread(LocalCluster cluster, String name) {
    var response =
        cluster
            .peer(0)
            .send(
                "PUT",
                "/collections/" + name,
                Optional.of("{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}}"),
                LIMIT);
    assertThat(response).matches(RequestOutcome::isOk);
    cluster.awaitTrue(
        name + " everywhere",
        LIMIT,
        () -> cluster.running().stream().allMatch(peer -> LocalCluster.lists(peer, name)));
  }
}
