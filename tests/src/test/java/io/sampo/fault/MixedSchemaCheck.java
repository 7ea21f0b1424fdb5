package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;

/** Changes the vectors and indexes of a collection through every peer, whichever build it runs. */
final class MixedSchemaCheck {
  private static final String COLLECTION = "/collections/schema";
  private static final String VECTOR = "{\"size\": 1, \"distance\": \"Dot\"}";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private MixedSchemaCheck() {}

  /** Creates the collection, with a replica on every peer. */
  static void create(LocalCluster cluster) {
    send(
        cluster.peer(0),
        "PUT",
        "",
        "{\"vectors\": {\"text\": %s, \"image\": %s}, \"shard_number\": 1, \"replication_factor\": %d}"
            .formatted(VECTOR, VECTOR, cluster.peers().size()));
  }

  static void run(LocalCluster cluster) {
    for (var peer : cluster.peers()) {
      upsert(peer, 1);
      send(peer, "DELETE", "/vectors/image?wait=true", "");
      send(peer, "DELETE", "/index/rank?wait=true", "");
      send(peer, "PUT", "/vectors/image?wait=true", "{\"dense\": %s}".formatted(VECTOR));
      send(
          peer,
          "PUT",
          "/index?wait=true",
          "{\"field_name\": \"rank\", \"field_schema\": \"integer\"}");
      upsert(peer, 2);
      for (var reader : cluster.peers()) {
        var points =
            send(
                reader,
                "POST",
                "/points/scroll",
                "{\"order_by\": \"rank\", \"with_vector\": true}");
        assertThat(
                points.path("points").valueStream().map(point -> point.path("vector").has("image")))
            .as("the images on %s after changes through %s", reader, peer)
            .containsExactly(false, true);
      }
    }
  }

  private static void upsert(Peer peer, int id) {
    send(
        peer,
        "PUT",
        "/points?wait=true",
        "{\"points\": [{\"id\": %d, \"vector\": {\"text\": [1], \"image\": [2]}, \"payload\": {\"rank\": %d}}]}"
            .formatted(id, id));
  }

  private static JsonNode send(Peer peer, String method, String path, String body) {
    return peer.call(method, COLLECTION + path, body, LIMIT);
  }
}
