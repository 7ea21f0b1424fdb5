package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that all peers return the same results for every type of read on an idle collection. Each
 * peer holds some of the shards and queries other peers for the rest.
 */
final class CrossPeerReadCheck {
  private static final int POINTS = 300;
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final String CLOSE = "\"vector\": [7, 8, 9, 10], \"limit\": 12";
  private static final String FILTER =
      "\"filter\": {\"must\": [{\"key\": \"n\", \"range\": {\"gte\": 5, \"lt\": 250}}]}";

  /** Request bodies by path. */
  private static final Map<String, String> READS =
      Map.of(
          "/search?",
          "{%s, \"with_payload\": true, \"with_vector\": true}".formatted(CLOSE),
          "/search?timeout=9",
          "{%s, %s, \"with_payload\": [\"n\"]}".formatted(CLOSE, FILTER),
          "/query",
          "{\"query\": 17, \"limit\": 9}",
          "?",
          "{\"ids\": [1, 2, 3, 50, 299, 1000], \"with_payload\": true, \"with_vector\": true}",
          "/count",
          "{%s, \"exact\": true}".formatted(FILTER),
          "/scroll?",
          "{%s, \"limit\": 40, \"offset\": 20, \"with_payload\": true}".formatted(FILTER),
          "/scroll?timeout=9",
          "{\"order_by\": {\"key\": \"n\", \"direction\": \"desc\"}, \"limit\": 33}");

  private final LocalCluster cluster;
  private final ReplicatedCollection collection;

  private CrossPeerReadCheck(LocalCluster cluster, ReplicatedCollection collection) {
    this.cluster = cluster;
    this.collection = collection;
  }

  /**
   * Creates the collection. Each peer writes a share of the points, and one creates a payload
   * index.
   */
  static CrossPeerReadCheck create(LocalCluster cluster) {
    var peers = cluster.peers();
    var responses =
        new CrossPeerReadCheck(cluster, ReplicatedCollection.create(cluster, peers.size(), 2, 2));
    for (int point = 1; point <= POINTS; point++) {
      var ordering = point % 3 == 0 ? "strong" : "weak";
      expectOk(
          responses.collection.upsert(peers.get(point % peers.size()), point, point, ordering));
    }
    expectOk(
        peers
            .getLast()
            .send(
                "PUT",
                responses.path() + "/index?wait=true",
                Optional.of("{\"field_name\": \"n\", \"field_schema\": \"integer\"}"),
                LIMIT));
    return responses;
  }

  private String path() {
    return "/collections/" + collection.name();
  }

  private static void expectOk(RequestOutcome response) {
    if (!response.isOk()) {
      throw new AssertionError("refused: " + response);
    }
  }

  /** Sends every read to every peer, and fails if their responses differ. */
  void check() {
    READS.forEach((path, body) -> {
      var said = new TreeMap<String, JsonNode>();
      cluster.running().forEach(peer -> said.put(peer.toString(), ask(peer, path, body)));
      if (said.values().stream().distinct().count() != 1) {
        throw new AssertionError(path + " " + body + " is answered differently: " + said);
      }
    });
  }

  private JsonNode ask(Peer peer, String path, String body) {
    var response = peer.send("POST", path() + "/points" + path, Optional.of(body), LIMIT);
    if (response instanceof RequestOutcome.Responded given && given.status() == 200) {
      return given.result();
    }
    throw new AssertionError("%s does not answer %s %s: %s".formatted(peer, path, body, response));
  }
}
