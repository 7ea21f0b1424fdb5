package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests peers that join, change address, leave or are denied admission. */
@Tag("long")
class MembershipClusterTest extends ClusterTestBase {
  private static final int REJECTED_JOIN = 101;

  @Test
  void peersWithoutAMajorityAlsoExitWithZero() {
    var cluster = clusters.started(3);
    cluster.peer(0).kill();
    assertThat(cluster.peer(1).terminate()).isZero();
    assertThat(cluster.peer(2).terminate()).isZero();
  }

  @Test
  void aPeerIsFoundAtItsNewAddress() {
    var cluster = clusters.started(3);
    for (var peer : cluster.peers()) {
      var id = peer.id();
      peer.kill();
      peer.move();
      peer.start();
      cluster.awaitHealth();
      assertThat(peer.id()).isEqualTo(id);
      assertThat(cluster.peers())
          .allSatisfy(other ->
              assertThat(other.view().orElseThrow().peers())
                  .hasSize(3)
                  .containsEntry(id, peer.uri() + "/"));
    }
  }

  @Test
  void peersThatAllHaveNewAddressesBecomeOneClusterAgain() {
    var cluster = clusters.started(2);
    var collection = ReplicatedCollection.create(cluster, 2, 1, 1);
    collection.fill(cluster.peer(0), 20, 1);
    cluster.peers().forEach(Peer::kill);
    cluster.peers().forEach(Peer::move);

    cluster.peer(0).launchAnew(Optional.empty());
    cluster.peer(0).process().awaitReady();
    cluster.peer(1).launchAnew(Optional.of(cluster.peer(0).uri()));
    cluster.awaitAgreement();
    for (var peer : cluster.peers()) {
      assertThat(peer.view().orElseThrow().peers()).hasSize(2);
      assertThat(collection.size(peer)).isEqualTo(20);
    }
  }

  @Test
  void restoresALostShardAfterTheLossOfAMajority() {
    var cluster = clusters.started(2);
    var collection = ReplicatedCollection.create(cluster, 2, 1, 1);
    var survivor = cluster.peer(0);
    collection.fill(survivor, 20, 1);
    var backup = survivor.post("/backups", "");
    long lost = cluster.peer(1).id();
    cluster.peers().forEach(Peer::kill);
    survivor.launchAnew(Optional.empty());
    cluster.awaitOk("the removal of the lost peer", () -> survivor.remove(lost, "force=true"));

    var restore = "/backups/%s/restore".formatted(backup.result().path("name").asText());
    survivor.post(restore, "{}").require(200);

    assertThat(collection.size(survivor)).isEqualTo(20);
  }

  @Test
  void aPeerWithShardsGoesOnlyByForceAndAFreshOneTakesItsPlace() {
    var cluster = clusters.started(3);
    spread(cluster);
    var going = cluster.peer(2);
    var path = "/cluster/peer/" + going.id();
    var asked = cluster.peer(0);

    var rejected = asked.delete(path);
    assertThat(rejected.status()).isEqualTo(400);
    assertThat(rejected.text()).contains("Cannot remove peer", "as there are shards on it");

    var removed = asked.delete(path + "?force=true");
    assertThat(removed.status()).as(removed.text()).isEqualTo(200);
    assertThat(removed.result().asBoolean()).isTrue();
    cluster.discard(going);
    cluster.awaitHealth();
    assertThat(asked.view().orElseThrow().peers()).hasSize(2);

    cluster.add().start();
    cluster.awaitHealth();
    assertThat(asked.view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  void aPeerThatWasRemovedWhileItWasDownRejectsReadsAndWrites() {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var going = cluster.peer(2);
    var asked = cluster.peer(0);
    collection.write(asked, 1, 1);
    long id = going.id();

    going.kill();
    asked.remove(id, "force=true").require(200);
    collection.write(asked, 1, 2);
    going.launchWithoutBootstrap();
    cluster.awaitTrue("refusals", () -> collection.count(going).toString().contains("was removed"));
    assertThat(collection.number(going, 1)).isEmpty();
    assertThat(collection.upsert(going, 1, 3).toString()).contains("was removed");
    assertThat(collection.number(asked, 1)).contains(2L);
  }

  @Test
  void aRemovalThatWouldCostTheMajorityIsRejected() {
    var cluster = clusters.started(3);
    var asked = cluster.peer(0);
    var path = "/cluster/peer/" + cluster.peer(1).id();
    cluster.peer(2).kill();
    cluster.awaitTrue(
        "a peer that is down",
        () -> asked.get("/cluster/overview").toString().contains("\"up\":false"));

    for (var query : List.of("", "?force=true")) {
      assertThat(asked.delete(path + query).toString())
          .contains("400", "no majority of the remaining voters is up");
    }
    assertThat(asked.view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  void theLeaderCanBeRemoved() {
    var cluster = clusters.started(3);
    var leader = cluster.leader();
    var asked = cluster.followers().getFirst();
    asked.remove(leader.id(), "force=true").require(200);
    cluster.discard(leader);
    cluster.awaitHealth();
    cluster.add().start();
    cluster.awaitHealth();
    assertThat(asked.view().orElseThrow().peers()).hasSize(3);
  }

  @Test
  void aWipedPeerWithTheSameAddressTakesThePlaceOfItsFormerSelf() {
    var cluster = clusters.started(3);
    var wiped = cluster.peer(2);
    var id = wiped.id();

    wiped.kill();
    cluster.wipe(wiped);
    wiped.start();
    cluster.awaitHealth();
    assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(3).doesNotContainKey(id);
  }

  @Test
  void aWipedPeerThatHeldShardsIsNotLetIn() {
    var cluster = clusters.started(3);
    spread(cluster);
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
  void aWipedPeerIsFilledAgainWhereOthersHaveItsShards() {
    var cluster = clusters.started(3);
    var collection = ReplicatedCollection.create(cluster, 2, 3, 1);
    collection.fill(cluster.peer(0), 20, 1);
    var wiped = cluster.peer(2);

    wiped.kill();
    cluster.wipe(wiped);
    wiped.start();
    collection.awaitRecovery();
    assertThat(cluster.peer(0).view().orElseThrow().peers()).hasSize(3);
  }

  @Test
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

  /** Creates a collection of which every peer has a shard's only replica. */
  private static void spread(LocalCluster cluster) {
    cluster.peer(0).create("everywhere", "'replication_factor': 1").require(200);
    cluster.awaitEverywhere("everywhere");
  }
}
