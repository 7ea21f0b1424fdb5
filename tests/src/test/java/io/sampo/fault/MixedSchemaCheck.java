package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;

/** Changes the vectors and indexes of a collection through every peer, whichever build it runs. */
final class MixedSchemaCheck {
  private static final String COLLECTION = "/collections/schema";
  private static final String VECTOR = "{'size': 1, 'distance': 'Dot'}";

  private MixedSchemaCheck() {}

  /** Creates the collection, with a replica on every peer. */
  static void create(LocalCluster cluster) {
    var body =
        "{'vectors': {'text': %s, 'image': %s}, 'shard_number': 1, 'replication_factor': %d}"
            .formatted(VECTOR, VECTOR, cluster.peers().size());
    cluster.peer(0).call("PUT", COLLECTION, body);
  }

  static void run(LocalCluster cluster) {
    for (var peer : cluster.peers()) {
      upsert(peer, 1);
      peer.call("DELETE", COLLECTION + "/vectors/image?wait=true", "");
      peer.call("DELETE", COLLECTION + "/index/rank?wait=true", "");
      peer.call("PUT", COLLECTION + "/vectors/image?wait=true", "{'dense': %s}".formatted(VECTOR));
      peer.index(COLLECTION, "rank", "integer");
      upsert(peer, 2);
      for (var reader : cluster.peers()) {
        var points =
            reader.call(
                "POST", COLLECTION + "/points/scroll", "{'order_by': 'rank', 'with_vector': true}");
        assertThat(
                points.path("points").valueStream().map(point -> point.path("vector").has("image")))
            .as("the images on %s after changes through %s", reader, peer)
            .containsExactly(false, true);
      }
    }
  }

  private static void upsert(Peer peer, int id) {
    peer.upsert(
        COLLECTION,
        "{'points': [{'id': %d, 'vector': {'text': [1], 'image': [2]}, 'payload': {'rank': %d}}]}"
            .formatted(id, id));
  }
}
