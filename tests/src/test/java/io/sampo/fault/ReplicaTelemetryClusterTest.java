package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how telemetry and metrics report replicas while a peer is down. */
@Tag("extended")
class ReplicaTelemetryClusterTest extends ClusterTestBase {
  private static final int POINTS = 30;

  @Test
  void aDeadReplicaIsSeenUntilItIsBack() {
    var cluster = clusters.shared();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var id = "{id=\"" + collection.name() + "\"}";
    var asked = cluster.peer(0);
    var away = cluster.peer(2);
    // A new replica forwards writes until it leads, which counts as one update instead of two
    // replications.
    cluster.awaitTrue(
        "a write that begins at " + asked,
        () -> {
          long before = updatesSent(asked, collection);
          collection.upsert(asked, 1, 1);
          return updatesSent(asked, collection) - before >= 2;
        });
    long earlier = updatesSent(asked, collection);
    collection.fill(asked, POINTS, 1);
    assertThat(metrics(asked))
        .contains(
            "cluster_enabled 1",
            "cluster_peers_total 3",
            "collection_points" + id + " " + POINTS,
            "collection_active_replicas_min 3",
            "collection_dead_replicas 0",
            "sampo_shards_under_replicated" + id + " 0.0");
    assertThat(states(asked, collection)).containsExactly("Active");
    assertThat(shard(asked, collection).at("/local/num_points").asInt()).isEqualTo(POINTS);
    cluster.awaitTrue(
        "two copies of each write in telemetry",
        () -> updatesSent(asked, collection) - earlier >= 2 * POINTS);

    away.kill();
    // The replica is marked Dead only when a write fails to reach it.
    cluster.awaitTrue(
        "dead replica in metrics",
        () -> {
          collection.upsert(asked, 1, 2);
          return metrics(asked).contains("collection_dead_replicas 1");
        });
    assertThat(metrics(asked))
        .contains("collection_active_replicas_min 2", "sampo_shards_under_replicated" + id + " 1.0")
        .anyMatch(line -> line.startsWith("sampo_replica_state") && line.contains("\"Dead\""));
    assertThat(states(asked, collection)).containsExactly("Active", "Dead");

    away.start();
    collection.awaitActive();
    cluster.awaitAll(
        "no dead replica in metrics", peer -> metrics(peer).contains("collection_dead_replicas 0"));
    assertThat(states(away, collection)).containsExactly("Active");
  }

  private static List<String> metrics(Peer peer) {
    return peer.get("/metrics").text().lines().toList();
  }

  /** Returns the peer's telemetry for the collection's only shard. */
  private static JsonNode shard(Peer peer, ReplicatedCollection collection) {
    var all = peer.read("/telemetry?details_level=4").at("/collections/collections");
    return Json.where(all, "id", collection.name()).findFirst().orElseThrow().at("/shards/0");
  }

  /**
   * Returns the number of updates sent to remote replicas. Each is counted on its response,
   * possibly just after the client gets its own.
   */
  private static long updatesSent(Peer peer, ReplicatedCollection collection) {
    long updates = 0;
    for (var remote : shard(peer, collection).path("remote")) {
      updates += remote.at("/updates/count").asLong();
    }
    return updates;
  }

  private static Set<String> states(Peer peer, ReplicatedCollection collection) {
    var states = new TreeSet<String>();
    shard(peer, collection).path("replicate_states").forEach(state -> states.add(state.asText()));
    return states;
  }
}
