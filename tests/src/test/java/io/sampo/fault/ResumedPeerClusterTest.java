package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.Peer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests reach a peer as it resumes from a pause, in which it has missed metadata changes. */
@Tag("long")
class ResumedPeerClusterTest extends ClusterTestBase {
  private static final String COLLECTION = "{'vectors': {}, 'replication_factor': 3}";
  private static final String INDEX = "{'field_name': 'a', 'field_schema': 'integer'}";

  @Test
  void requestsFollowAnAliasThatMovedDuringThePause() {
    var cluster = clusters.started(3);
    var other = cluster.leader();
    var paused = cluster.others(other, cluster.coordinatorsHost()).getFirst();
    other.call("PUT", "/collections/old", COLLECTION);
    other.call("PUT", "/collections/new", COLLECTION);
    upsert(paused, "new", 1);
    assertThat(find(paused, "new", 1)).hasSize(1);
    other.alias("live", "old").require(200);

    paused.pause();
    other.alias("live", "new").require(200);
    var write = Waits.start(() -> upsert(paused, "live", 2));
    var read = Waits.start(() -> find(paused, "live", 1));
    var index = Waits.start(() -> paused.call("PUT", "/collections/live/index?wait=true", INDEX));
    var aliases = Waits.start(() -> paused.read("/aliases"));
    paused.resume();

    write.join();
    index.join();
    assertSoftly(softly -> {
      softly.assertThat(find(other, "old", 2)).as("points of the old collection").isEmpty();
      softly.assertThat(find(other, "new", 2)).as("points of the new collection").hasSize(1);
      softly.assertThat(read.join()).as("the read").hasSize(1);
      softly.assertThat(indexes(other, "old")).as("indexes of the old collection").isEmpty();
      softly.assertThat(indexes(other, "new")).as("indexes of the new collection").hasSize(1);
      softly.assertThat(aliases.join().at("/aliases/0/collection_name").asText()).isEqualTo("new");
    });
  }

  private static JsonNode indexes(Peer peer, String collection) {
    return peer.read("/collections/" + collection).path("payload_schema");
  }

  private static JsonNode upsert(Peer peer, String collection, long id) {
    var body = "{'points': [{'id': %d, 'vector': {}}]}".formatted(id);
    return peer.upsert("/collections/" + collection, body);
  }

  private static JsonNode find(Peer peer, String collection, long id) {
    return peer.call("POST", "/collections/" + collection + "/points", "{'ids': [" + id + "]}");
  }
}
