package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Requests reach a peer as it resumes from a pause, in which it has missed metadata changes. */
@Tag("long")
@Timeout(240)
class ResumedPeerClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String COLLECTION = "{\"vectors\": {}, \"replication_factor\": 3}";

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void readsAndWritesFollowAnAliasThatMovedDuringThePause() {
    var cluster = clusters.direct(3);
    cluster.start();
    var other = cluster.leader();
    var paused =
        cluster.followers().stream()
            .filter(peer -> !peer.equals(cluster.coordinatorsHost()))
            .findFirst()
            .orElseThrow();
    other.call("PUT", "/collections/old", COLLECTION, LIMIT);
    other.call("PUT", "/collections/new", COLLECTION, LIMIT);
    upsert(paused, "new", 1);
    assertThat(find(paused, "new", 1)).hasSize(1);
    moveAlias(other, "old");

    paused.pause();
    moveAlias(other, "new");
    var write =
        CompletableFuture.runAsync(() -> upsert(paused, "live", 2), Thread::startVirtualThread);
    var read =
        CompletableFuture.supplyAsync(() -> find(paused, "live", 1), Thread::startVirtualThread);
    paused.resume();

    write.join();
    assertThat(find(other, "old", 2)).isEmpty();
    assertThat(find(other, "new", 2)).hasSize(1);
    assertThat(read.join()).hasSize(1);
  }

  private static void moveAlias(Peer peer, String collection) {
    var body =
        """
        {"actions": [{"create_alias": {"collection_name": "%s", "alias_name": "live"}}]}
        """
            .formatted(collection);
    peer.call("POST", "/collections/aliases", body, LIMIT);
  }

  private static void upsert(Peer peer, String collection, long id) {
    var body = "{\"points\": [{\"id\": %d, \"vector\": {}}]}".formatted(id);
    peer.call("PUT", "/collections/" + collection + "/points?wait=true", body, LIMIT);
  }

  private static JsonNode find(Peer peer, String collection, long id) {
    return peer.call(
        "POST", "/collections/" + collection + "/points", "{\"ids\": [" + id + "]}", LIMIT);
  }
}
