package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests two normal peers and a listener, which has founded the cluster and so leads it at first.
 */
@Tag("long")
@Timeout(600)
class ListenerClusterTest {
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final int POINTS = 40;

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void aListenerFailsNoRequestAndKeepsAWholeCopy() {
    var cluster = clusters.direct(3);
    var listener = cluster.peer(0);
    var normal = cluster.peer(1);
    listener.set("storage.node_type", "Listener");
    cluster.start();
    cluster.awaitTrue("a normal leader", SOON, () -> !cluster.leader().equals(listener));
    var plain = create(cluster, "null");
    var linearizable = create(cluster, "{\"sampo_consistency\": \"linearizable\"}");
    var collections = List.of(plain, linearizable);
    collections.forEach(collection -> fill(collection, normal, 1));
    awaitLag(cluster, normal, 0);

    listener.pause();
    for (var collection : collections) {
      fill(collection, normal, 2);
      assertThat(collection.number(normal, 7)).contains(2L);
      normal.call(
          "POST",
          "/collections/%s/points/scroll?consistency=all".formatted(collection.name()),
          "{}",
          SOON);
    }
    awaitLag(cluster, normal, 2 * POINTS);
    assertThat(plain.states(normal).orElseThrow().remote().values())
        .containsOnly("Active", "Listener");
    listener.resume();
    collections.forEach(collection -> awaitWholeCopy(collection, listener, 2));

    listener.kill();
    normal.call(
        "POST",
        "/collections/%s/cluster".formatted(plain.name()),
        "{\"start_resharding\": {\"shard_number\": 4}}",
        SOON);
    cluster.awaitTrue(
        "the end of the resharding",
        SOON,
        () -> plain.states(normal).filter(states -> !states.reshards()).isPresent());
    fill(plain, normal, 3);
    listener.start(SOON);
    awaitWholeCopy(plain, listener, 4);
  }

  private static ReplicatedCollection create(LocalCluster cluster, String metadata) {
    var collection = new ReplicatedCollection(cluster, cluster.newName(), 2, 2);
    cluster
        .peer(1)
        .call(
            "PUT",
            "/collections/" + collection.name() + "?timeout=90",
            """
            {"vectors": {"size": %d, "distance": "Euclid"}, "shard_number": 2,
             "replication_factor": 2, "write_consistency_factor": 2, "metadata": %s}\
            """
                .formatted(PointReads.DIMENSION, metadata),
            SOON);
    return collection;
  }

  private static void fill(ReplicatedCollection collection, Peer peer, long number) {
    for (int point = 1; point <= POINTS; point++) {
      var response = collection.upsert(peer, point, number, "strong");
      assertThat(response.isOk()).as(response.toString()).isTrue();
    }
  }

  private static void awaitLag(LocalCluster cluster, Peer peer, long operations) {
    cluster.awaitTrue(
        "a lag of " + operations,
        SOON,
        () ->
            Optional.ofNullable(
                    peer.call("GET", "/cluster/overview", "", SOON).findValue("lag_operations"))
                .filter(lag -> lag.asLong() == operations)
                .isPresent());
  }

  private static void awaitWholeCopy(ReplicatedCollection collection, Peer listener, int shards) {
    collection
        .cluster()
        .awaitTrue(
            "a whole copy of " + collection.name(),
            SOON,
            () ->
                ReplicatedCollection.areEqual(collection.digests(), shards, 3)
                    && collection
                        .states(listener)
                        .filter(
                            states -> states.local().values().stream().allMatch("Listener"::equals))
                        .isPresent());
  }
}
