package io.sampo.node.sweep;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;

/** Checks that a site has nothing left to repair. */
final class Health {
  private Health() {}

  /** Fails unless all replicas are active, and none is being copied. */
  static void checkReplicas(Client client) {
    for (var name : client.call("GET /collections").findValuesAsText("name")) {
      var shards = client.call("GET /collections/" + name + "/cluster");
      Violation.unless(
          shards.findValuesAsText("state").stream().allMatch("Active"::equals)
              && shards.path("shard_transfers").isEmpty()
              && shards.path("resharding_operations").isEmpty(),
          "%s does not recover: %s",
          name,
          shards);
    }
  }

  /** Returns a peer's issues about a collection. */
  static List<JsonNode> issues(Client client, String collection) {
    return client
        .call("GET /issues")
        .path("issues")
        .valueStream()
        .filter(issue -> issue.path("related_collection").asText().equals(collection))
        .toList();
  }

  /** Waits until a collection has all its replicas, and no issue. */
  static void await(Site site, Model collection, int replicas) {
    Patience.retry(() -> {
      for (int peer : site.peers()) {
        var client = new Client(site, peer);
        // The notice of a damaged file outlasts its repair, so that the operator checks the disk.
        var issues =
            issues(client, collection.name()).stream()
                .filter(issue -> !issue.path("id").asText().contains("DAMAGED_FILE"))
                .toList();
        Violation.unless(issues.isEmpty(), "peer %d keeps the issues %s", peer, issues);
        var shards = client.call("GET " + collection.path() + "/cluster");
        Violation.unless(
            shards.findValuesAsText("state").equals(Collections.nCopies(replicas, "Active"))
                && shards.path("shard_transfers").isEmpty(),
            "the replicas do not recover: %s",
            shards);
      }
    });
  }

  /** Waits until a collection has all its indexes. */
  static void awaitGreen(Site site, Model collection) {
    Patience.retry(() -> {
      var info = new Client(site, 0).call("GET " + collection.path());
      Violation.unless(
          info.path("status").asText().equals("green"),
          "the collection stays %s: %s",
          info.path("status"),
          info.path("optimizer_status"));
    });
  }
}
