package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.ClusterView;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs twelve peers in three zones, and kills the zone of the Raft leader between writes. */
@Tag("long")
@Timeout(900)
class ZoneLossClusterTest extends ClusterTestBase {

  private final List<Long> acknowledged = new ArrayList<>();
  private int attempts;

  @Test
  void votersAndReplicasAreReplacedAndNoWriteIsLost() {
    var cluster = clusters.direct(12);
    for (var peer : cluster.peers()) {
      peer.set("cluster.zone", zone(peer));
      peer.set("cluster.recovery.grace_s", "15");
      peer.start();
    }
    cluster.await(
        "all zones published",
        () -> overview(cluster.peer(0)).findValues("zone"),
        zones -> zones.stream().filter(JsonNode::isTextual).count() == 12);
    awaitVoters(cluster, List.of(1L, 2L, 2L));
    var collection = ReplicatedCollection.create(cluster, 8, 3, 2);
    var lostZone = zone(cluster.leader());
    var staying = cluster.peers().stream().filter(peer -> !zone(peer).equals(lostZone)).toList();

    cluster.awaitTrue(
        "writes", () -> write(collection, cluster.peers()) && acknowledged.size() >= 48);

    cluster.peers().stream().filter(peer -> !staying.contains(peer)).forEach(Peer::kill);
    cluster.awaitTrue(
        "full replication",
        () -> write(collection, staying) && isFullyReplicated(collection, staying));

    System.out.printf("%d of %d writes were acknowledged%n", acknowledged.size(), attempts);
    assertThat(acknowledged)
        .allSatisfy(
            point -> assertThat(collection.number(staying.getFirst(), point)).contains(point));
    collection.awaitEqual();
    awaitVoters(cluster, List.of(2L, 3L));

    var learner = staying.stream().filter(peer -> !votes(peer)).findFirst().orElseThrow();
    learner.create(cluster.newName(), Duration.ofSeconds(60)).require(200);
    assertThat(overview(learner).findValues("voter")).filteredOn(JsonNode::asBoolean).hasSize(5);
  }

  /** Writes a new point through the next peer, and returns true if that is acknowledged. */
  private boolean write(ReplicatedCollection collection, List<Peer> peers) {
    long point = ++attempts;
    return collection.upsert(peers.get(attempts % peers.size()), point, point).isOk()
        && acknowledged.add(point);
  }

  private static boolean isFullyReplicated(ReplicatedCollection collection, List<Peer> peers) {
    return peers.stream().allMatch(collection::seesAllActive)
        && peers.stream().mapToInt(peer -> collection.replicasOn(peer).size()).sum()
            == collection.shards() * collection.copies();
  }

  private static String zone(Peer peer) {
    return "zone-" + peer.number() / 4; // zones start in turn, so the first voters must be moved
  }

  private static boolean votes(Peer peer) {
    return peer.view().filter(ClusterView::voter).isPresent();
  }

  private static JsonNode overview(Peer peer) {
    return peer.get("/cluster/overview").ifOk().orElse(MissingNode.getInstance());
  }

  private static void awaitVoters(LocalCluster cluster, List<Long> perZone) {
    cluster.awaitTrue(
        "voters per zone " + perZone,
        () ->
            cluster.running().stream()
                .filter(ZoneLossClusterTest::votes)
                .collect(Collectors.groupingBy(ZoneLossClusterTest::zone, Collectors.counting()))
                .values()
                .stream()
                .sorted()
                .toList()
                .equals(perZone));
  }
}
