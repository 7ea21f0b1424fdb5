package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.LocalCluster;
import java.util.Map;

/**
 * Checks that all peers return the same results for every type of read on an idle collection. Each
 * peer holds some of the shards and queries other peers for the rest.
 */
final class CrossPeerReadCheck {
  private static final int POINTS = 300;
  private static final String CLOSE = "'vector': [7, 8, 9, 10], 'limit': 12";
  private static final String FILTER =
      "'filter': {'must': [{'key': 'n', 'range': {'gte': 5, 'lt': 250}}]}";

  /** Request bodies by path. */
  private static final Map<String, String> READS =
      Map.of(
          "/search?",
          "{%s, 'with_payload': true, 'with_vector': true}".formatted(CLOSE),
          "/search?timeout=9",
          "{%s, %s, 'with_payload': ['n']}".formatted(CLOSE, FILTER),
          "/query",
          "{'query': 17, 'limit': 9}",
          "?",
          "{'ids': [1, 2, 3, 50, 299, 1000], 'with_payload': true, 'with_vector': true}",
          "/count",
          "{%s, 'exact': true}".formatted(FILTER),
          "/scroll?",
          "{%s, 'limit': 40, 'offset': 20, 'with_payload': true}".formatted(FILTER),
          "/scroll?timeout=9",
          "{'order_by': {'key': 'n', 'direction': 'desc'}, 'limit': 33}");

  private final ReplicatedCollection collection;

  /**
   * Creates the collection. Each peer writes a share of the points, and one creates a payload
   * index.
   */
  CrossPeerReadCheck(LocalCluster cluster) {
    var peers = cluster.peers();
    collection = ReplicatedCollection.create(cluster, peers.size(), 2, 2);
    for (int point = 1; point <= POINTS; point++) {
      var ordering = point % 3 == 0 ? "strong" : "weak";
      collection.upsert(peers.get(point % peers.size()), point, point, ordering).require(200);
    }
    peers.getLast().index(collection.path(), "n", "integer");
  }

  /** Sends every read to every peer, and fails if their responses differ. */
  void check() {
    var peers = collection.cluster().running();
    READS.forEach((path, body) -> {
      var said =
          peers.stream().map(peer -> peer.call("POST", collection.path() + "/points" + path, body));
      assertThat(said.distinct()).as("the answers to %s %s", path, body).hasSize(1);
    });
  }
}
