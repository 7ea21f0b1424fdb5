package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.peers.ClusterTestBase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that only the peer that receives a request calls a model server. */
@Tag("long")
class InferenceClusterTest extends ClusterTestBase {
  private static final int COUNT = 12;

  @Test
  void embedsOnceAndReranksHitsOfOtherPeers() {
    try (var models = new MockModelServer()) {
      var cluster = clusters.direct(2);
      var receiver = cluster.peer(0);
      receiver.set("inference.providers.mock.url", models.url());
      receiver.set("inference.providers.mock.rerank_models", "ranker");
      cluster.start();
      var collection = receiver.below("/collections/c");
      collection.call(
          "PUT",
          "",
          "{'vectors': {'size': 3, 'distance': 'Dot'}, 'shard_number': 2, 'replication_factor': 1}");
      var points =
          Json.points(
              0,
              COUNT,
              id ->
                  "{'id': %d, 'vector': {'text': '%s', 'model': 'mock/m'}, 'payload': {'a.b c': '%s'}}"
                      .formatted(id, "a".repeat(id + 1), "!".repeat(COUNT - id)));

      collection.call("PUT", "/points?wait=true", points);
      var reranked =
          collection.call(
              "POST",
              "/points/query",
              """
              {'prefetch': {'query': {'text': 'a', 'model': 'mock/m'}, 'limit': 8},
               'query': {'text': 'q', 'model': 'mock/ranker', 'options': {'field': '\\'a.b c\\''}}}\
              """);

      assertThat(reranked.findValues("id"))
          .map(JsonNode::asInt)
          .containsExactly(4, 5, 6, 7, 8, 9, 10, 11);
      assertThat(models.drainCalls())
          .map(MockModelServer.Call::path)
          .containsExactly("/embeddings", "/embeddings", "/rerank");
      assertThat(collection.read("/cluster").path("remote_shards")).hasSize(1);
      var groups =
          collection.call(
              "POST",
              "/points/query/groups",
              "{'query': [1, 0, 0], 'group_by': '\\'a.b c\\'', 'limit': 99}");
      assertThat(groups.path("groups")).hasSize(COUNT);
    }
  }
}
